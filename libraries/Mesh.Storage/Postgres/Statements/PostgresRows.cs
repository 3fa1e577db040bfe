using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Reads and updates the columns of <c>mesh_message</c>.</summary>
internal static class PostgresRows
{
    /// <summary>The columns of <see cref="ReadMessage"/>.</summary>
    public const string Columns = $"args, state, due, lease_until, {OtherColumns}";

    /// <summary>The same columns with <c>{}</c> in place of the arguments.</summary>
    public const string ColumnsWithoutArgs = $"'{{}}'::json as args, state, due, lease_until, {OtherColumns}";

    /// <summary>The columns that follow <c>args, state, due, lease_until</c>.</summary>
    public const string OtherColumns = "seq, id, kind, method, name, scheduled_for, failures, crashes, refused, routed, error, envelope, commit_order";

    public const int ColumnCount = 17;

    /// <summary>The columns of <see cref="ReadItem"/>.</summary>
    public const string ItemColumns = $"{Columns}, service, key";

    public const int ItemColumnCount = ColumnCount + 2;

    /// <summary>The names of the arrays of <see cref="AddUpdates"/>.</summary>
    public const string UpdateColumns = "state, failures, crashes, due, lease_until, refused, error, envelope";

    /// <summary>Gives the row <c>m</c> the <see cref="UpdateColumns"/> of <c>i</c>.</summary>
    public const string SetColumns = """
        state = i.state, failures = i.failures, crashes = i.crashes, due = i.due, lease_until = i.lease_until, refused = i.refused,
        error = coalesce(i.error, m.error), envelope = coalesce(i.envelope, m.envelope)
        """;

    public static StoredMessage ReadMessage(NpgsqlDataReader row) => new(row.GetInt64(4), row.GetString(7), row.GetFieldValue<byte[]>(0))
    {
        State = RowSql.ParseState(row.GetString(1)),
        Due = row.GetTimeOrNull(2),
        LeaseUntil = row.GetTimeOrNull(3),
        Id = row.IsDBNull(5) ? null : row.GetGuid(5),
        Kind = RowSql.ParseKind(row.GetString(6)),
        Label = row.GetTextOrNull(8),
        ScheduledFor = row.GetTimeOrNull(9),
        Failures = row.GetInt32(10),
        Crashes = row.GetInt32(11),
        IsRefused = row.GetBoolean(12),
        IsRouted = row.GetBoolean(13),
        Error = row.GetBytesOrNull(14),
        Envelope = row.GetBytesOrNull(15),
        CommitOrder = row.IsDBNull(16) ? null : row.GetInt64(16),
    };

    public static MessageItem ReadItem(NpgsqlDataReader row) =>
        new(new(row.GetString(ColumnCount), row.GetString(ColumnCount + 1)), ReadMessage(row));

    /// <summary>Reads each key's rows, and sorts them by number. The column after <see cref="Columns"/> is the key's position, from 1.</summary>
    public static async Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ReadListsAsync(NpgsqlDataReader rows, int count)
    {
        var lists = Enumerable.Range(0, count).Select(_ => new List<StoredMessage>()).ToList();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            var message = ReadMessage(rows);
            lists[(int)rows.GetInt64(ColumnCount) - 1].Add(message);
        }

        lists.ForEach(list => list.Sort((first, second) => first.Seq.CompareTo(second.Seq)));
        return lists;
    }

    /// <summary>Adds one array for each of <see cref="UpdateColumns"/>. The elements of a null update are null.</summary>
    public static void AddUpdates(NpgsqlParameterCollection parameters, IReadOnlyList<RowUpdate?> updates)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Text, updates, update => update is null ? null : RowSql.ToText(update.Value.State));
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, updates, update => update?.Failures);
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, updates, update => update?.Crashes);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, updates, update => update?.Due?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, updates, update => update?.LeaseUntil?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.Boolean, updates, update => update?.IsRefused);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, updates, update => update?.Error);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, updates, update => update?.Envelope);
    }

    /// <summary>Returns a list of consecutive parameters, such as <c>$4, $5, $6</c>.</summary>
    public static string ListParameters(int first, int count) => string.Join(", ", Enumerable.Range(first, count).Select(number => $"${number}"));
}
