using System.Runtime.CompilerServices;
using Mesh.Storage.Queries;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The parked messages in PostgreSQL.</summary>
internal sealed class PostgresParkedMessages(PostgresConnections connections) : IParkedMessages
{
    public const string ReadWhere = $"""
        select {PostgresRows.ItemColumns} from (
          select *, row_number() over (order by seq) as place, sum(octet_length(args::text)) over (order by seq) as bytes
            from mesh_message where
        """;

    public const string WithinSize = ") m where place = 1 or bytes <= 1048576 order by seq";

    public const string Read = $"{ReadWhere} {IsSelected} {WithinSize}";

    public const string Retry = $"{SqlWorkTables.Retry} where {IsSelected} returning 1";

    public const string Drop = $"delete from mesh_message where {IsSelected} returning 1";

    private const string IsSelected = $"seq = any ($1) and {ParkedFilter.IsParked}";

    /// <inheritdoc/>
    public async IAsyncEnumerable<long> FindAsync(
        ParkedFilter filter, long limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (sql, values) = filter.ToQuery(limit);
        var query = new NpgsqlBatchCommand(sql);
        foreach (var value in values)
        {
            query.Parameters.Add(new NpgsqlParameter<string> { TypedValue = value });
        }

        // A batch is one transaction, so its settings also apply behind a pooler.
        await using var session = await connections.OpenAsync(cancellationToken).ConfigureAwait(false);
        await using var batch = new NpgsqlBatch(session.Connection) { Timeout = 0 };
        batch.BatchCommands.Add(new($"{PostgresStatements.SettingsOfTransaction}, set_config('statement_timeout', '0', true)"));
        batch.BatchCommands.Add(query);
        await using var rows = await TryAsync(() => batch.ExecuteReaderAsync(CancellationToken.None)).ConfigureAwait(false);
        await TryAsync(() => rows.NextResultAsync(CancellationToken.None)).ConfigureAwait(false);
        while (await TryAsync(() => rows.ReadAsync(CancellationToken.None)).ConfigureAwait(false))
        {
            yield return rows.GetInt64(0);
        }

        Task<T> TryAsync<T>(Func<Task<T>> run) => PostgresArchive.TryAsync(session, () => run().CancelWithAsync(batch.Cancel, cancellationToken));
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) =>
        await connections.QueryAsync(Read, [numbers], PostgresRows.ReadItem).ConfigureAwait(false);

    /// <inheritdoc/>
    public Task<int> RetryAsync(long[] numbers) => ChangeAsync(Retry, numbers);

    /// <inheritdoc/>
    public Task<int> DropAsync(long[] numbers) => ChangeAsync(Drop, numbers);

    private async Task<int> ChangeAsync(string sql, long[] numbers) =>
        (await connections.QueryAsync(sql, [numbers], _ => true).ConfigureAwait(false)).Count;
}
