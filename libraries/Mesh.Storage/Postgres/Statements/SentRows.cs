using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of a statement that inserts each <see cref="OutgoingMessage"/>.</summary>
/// <remarks>Each array costs time, so a statement whose rows are all plain leaves the other columns to their defaults.</remarks>
internal static class SentRows
{
    private const string PlainColumns = "service, key, kind, method, args, id, envelope";
    private const string AllColumns = $"{PlainColumns}, state, name, due, routed, failures, crashes, error";

    public static bool IsPlain(OutgoingMessage message) => message is { State: WorkState.Queued, Label: null, IsRouted: false, Earlier: null };

    /// <summary>Returns the number of parameters, including the array of the senders.</summary>
    public static int CountParameters(bool arePlain) => arePlain ? 8 : 15;

    /// <param name="table">The name of <c>mesh_message</c>.</param>
    /// <param name="first">The number of the parameter with each row's sender. The parameters of <see cref="AddParameters"/> follow.</param>
    /// <param name="arePlain">Whether <see cref="IsPlain"/> holds for every row.</param>
    /// <param name="condition">Selects the values of <c>o.sender</c> whose rows are stored.</param>
    public static string GetSql(string table, int first, bool arePlain, string condition)
    {
        var columns = arePlain ? PlainColumns : AllColumns;
        return $"""
            , sent as (
              insert into {table} ({columns}{(arePlain ? "" : ", scheduled_for")})
              select {columns}{(arePlain ? "" : ", due")}
                from unnest({PostgresRows.ListParameters(first, CountParameters(arePlain))}) with ordinality as o(sender, {columns}, nth)
               where {condition} order by o.nth
            )
            """;
    }

    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<(long Place, OutgoingMessage Item)> sent, bool arePlain)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => one.Item.To.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => one.Item.To.Key);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => RowSql.ToText(one.Item.Kind));
        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => one.Item.Method);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, sent, one => one.Item.Body);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, sent, one => one.Item.Id);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, sent, one => one.Item.Envelope);
        if (arePlain)
        {
            return;
        }

        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => RowSql.ToText(one.Item.State));
        CommitArrays.Add(parameters, NpgsqlDbType.Text, sent, one => one.Item.Label);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, sent, one => one.Item.Due?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.Boolean, sent, one => one.Item.IsRouted);
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, sent, one => one.Item.Earlier?.Failures ?? 0);
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, sent, one => one.Item.Earlier?.Crashes ?? 0);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, sent, one => one.Item.Earlier?.Error);
    }
}
