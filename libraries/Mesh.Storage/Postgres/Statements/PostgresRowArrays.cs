using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Passes whole rows of <c>mesh_message</c> to a statement, as one array for each column. The rows have no lease.</summary>
internal static class PostgresRowArrays
{
    /// <summary>The columns apart from <c>seq</c>, <c>id</c>, <c>service</c>, <c>key</c> and <c>args</c>.</summary>
    public const string Facts = "kind, state, method, name, scheduled_for, due, failures, crashes, refused, routed, error, envelope";

    /// <summary>The rows as the <c>from</c> item <c>r</c>. Empty arguments become null.</summary>
    public const string Rows = $"""
        unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17) with ordinality
          as r(seq, id, service, key, args, {Facts}, position)
        """;

    public static void Add(NpgsqlParameterCollection parameters, IReadOnlyList<MessageItem> rows)
    {
        AddColumn(NpgsqlDbType.Bigint, row => row.Seq);
        AddColumn(NpgsqlDbType.Uuid, row => row.Id);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, rows, row => row.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, rows, row => row.Key.Key);
        AddColumn(NpgsqlDbType.Json, row => row.Body.Length == 0 ? null : row.Body);
        AddColumn(NpgsqlDbType.Text, row => RowSql.ToText(row.Kind));
        AddColumn(NpgsqlDbType.Text, row => RowSql.ToText(row.State));
        AddColumn(NpgsqlDbType.Text, row => row.Method);
        AddColumn(NpgsqlDbType.Text, row => row.Label);
        AddColumn(NpgsqlDbType.TimestampTz, row => row.ScheduledFor?.UtcDateTime);
        AddColumn(NpgsqlDbType.TimestampTz, row => row.Due?.UtcDateTime);
        AddColumn(NpgsqlDbType.Integer, row => row.Failures);
        AddColumn(NpgsqlDbType.Integer, row => row.Crashes);
        AddColumn(NpgsqlDbType.Boolean, row => row.IsRefused);
        AddColumn(NpgsqlDbType.Boolean, row => row.IsRouted);
        AddColumn(NpgsqlDbType.Json, row => row.Error);
        AddColumn(NpgsqlDbType.Json, row => row.Envelope);

        void AddColumn<T>(NpgsqlDbType type, Func<StoredMessage, T> get) => CommitArrays.Add(parameters, type, rows, row => get(row.Message));
    }
}
