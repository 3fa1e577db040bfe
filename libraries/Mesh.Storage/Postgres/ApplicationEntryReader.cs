using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Reads collections inside a transaction of the application.</summary>
/// <param name="connection">The transaction's connection.</param>
/// <param name="searchPath">The search path that finds Mesh's tables.</param>
internal sealed class ApplicationEntryReader(NpgsqlConnection connection, string searchPath) : IEntryReader
{
    public Task<EntryPage> ReadAsync(EntryRead read) => PostgresCollections.ReadAsync(read, QueryAsync);

    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded) =>
        PostgresCollections.CountAsync(key, collection, excluded, QueryAsync);

    /// <summary>Takes one round trip. The rollback to the savepoint restores the application's search path and planner settings.</summary>
    private async Task<List<T>> QueryAsync<T>(string sql, IReadOnlyList<object> values, Func<NpgsqlDataReader, T> read)
    {
        var query = new NpgsqlBatchCommand(sql);
        query.Parameters.AddRange(values.Select(SqlCall.CreateParameter).ToArray());
        await using var batch = new NpgsqlBatch(connection)
        {
            BatchCommands =
            {
                new("savepoint mesh_read"),
                ApplicationStatements.Create(ApplicationStatements.ApplySettings, searchPath),
                query,
                new("rollback to savepoint mesh_read"),
                new("release savepoint mesh_read"),
            },
        };
        await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
        await rows.NextResultAsync().ConfigureAwait(false); // skips the result of the settings
        var results = new List<T>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            results.Add(read(rows));
        }

        await rows.CloseAsync().ConfigureAwait(false); // disposal would hide an error of the remaining statements
        return results;
    }
}
