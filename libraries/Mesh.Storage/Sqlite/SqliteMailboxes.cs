using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>Messages in SQLite, and the search for keys that have something to do.</summary>
internal static class SqliteMailboxes
{
    private const string IsWaiting = $"{RowSql.IsReady} and due is null";
    private const string IsWanted = "service = $0 and key = $1 and not ($4 and kind = 'job')";

    /// <summary>The columns for <see cref="ReadItem"/>, with <c>{}</c> in place of the arguments.</summary>
    public static string ColumnsWithoutArguments { get; } = RowSql.Columns.Replace(" args,", " '{}',", StringComparison.Ordinal);

    private static readonly string SelectBatch = $"""
        select {RowSql.Columns} from mesh_message where seq in (
          select seq from (select seq from mesh_message where {IsWanted} and {RowSql.IsReady} and coalesce(due <= $2, true) order by seq limit $3)
          union all {SelectDue(WorkState.Scheduled)}
          union all {SelectDue(WorkState.Retrying)}
          order by seq limit $3)
         order by seq
        """;

    private static readonly string CountOfKey = $"select count(*) from ({RowSql.SelectAll("1", "service = $0 and key = $1")} limit $2)";

    private static readonly string ListOfKey = RowSql.SelectAll(
        ColumnsWithoutArguments,
        "service = $0 and key = $1 and kind <> 'cancellation' and (scheduled_for is not null) = $4 and method in (select value from json_each($2))")
        + " order by seq limit $3";

    /// <summary>Adds messages to the mailboxes of their receivers, in their order.</summary>
    public static void Add(SqliteSession session, IReadOnlyList<OutgoingMessage> messages)
    {
        foreach (var message in messages)
        {
            session.Execute(
                """
                insert into mesh_message
                       (id, service, key, kind, state, method, args, name, scheduled_for, due, failures, crashes, routed, error, envelope)
                values ($0, $1, $2, $3, $4, $5, cast($6 as text), $7, $8, $8, $9, $10, $11, cast($12 as text), cast($13 as text))
                """,
                SqliteReplies.Bytes(message.Id), message.To.Service, message.To.Key, RowSql.ToText(message.Kind), RowSql.ToText(message.State),
                message.Method, message.Body, message.Label, message.Due?.ToUnixTimeMilliseconds(), message.Earlier?.Failures ?? 0,
                message.Earlier?.Crashes ?? 0, message.IsRouted, message.Earlier?.Error, message.Envelope);
        }
    }

    /// <inheritdoc cref="IStateDatabase.TakeAsync"/>
    public static List<StoredMessage> Take(SqliteSession session, MailboxRead read, DateTimeOffset now)
    {
        var (rows, bytes) = (new List<StoredMessage>(), 0L);
        foreach (var row in session.Enumerate(
            SelectBatch, ReadMessage, read.Key.Service, read.Key.Key, now.ToUnixTimeMilliseconds(), read.Limit, read.SkipsJobs))
        {
            rows.Add(row);
            bytes += row.Body.Length;
            if (bytes >= MailboxBatch.FullBytes)
            {
                break;
            }
        }

        foreach (var row in rows.Where(MailboxBatch.BecomesRunning))
        {
            session.Execute("update mesh_message set state = 'running' where seq = $0", row.Seq);
        }

        return rows;
    }

    /// <summary>Changes a row, and returns whether the row exists. If a lease is given, the row must have that lease.</summary>
    public static bool Update(
        SqliteSession session, DurableKey key, MessageName message, RowUpdate update, DateTimeOffset? lease = null) => session.Execute(
        $"""
        update mesh_message
           set state = $4, failures = $5, crashes = $6, due = $7, lease_until = $8, refused = $9,
               error = coalesce(cast($10 as text), error), envelope = coalesce(cast($11 as text), envelope)
         where {SqliteStatements.MessageCondition} and ($12 is null or lease_until = $12)
        """,
        message.Seq, SqliteReplies.Bytes(message.Id), key.Service, key.Key, RowSql.ToText(update.State), update.Failures, update.Crashes,
        update.Due?.ToUnixTimeMilliseconds(), update.LeaseUntil?.ToUnixTimeMilliseconds(), update.IsRefused, update.Error, update.Envelope,
        lease?.ToUnixTimeMilliseconds()) > 0;

    /// <summary>Reads <see cref="RowSql.Columns"/>.</summary>
    public static MessageItem ReadItem(SqliteDataReader row) => new(new(row.GetString(2), row.GetString(3)), ReadMessage(row));

    /// <summary>Reads <see cref="RowSql.Columns"/>, and skips the receiver.</summary>
    public static StoredMessage ReadMessage(SqliteDataReader row) => new(row.GetInt64(0), row.GetString(6), row.GetFieldValue<byte[]>(7))
    {
        Id = SqliteStatements.Bytes(row, 1) is { } id ? new Guid(id, bigEndian: true) : null,
        Kind = RowSql.ParseKind(row.GetString(4)),
        State = RowSql.ParseState(row.GetString(5)),
        Label = row.IsDBNull(8) ? null : row.GetString(8),
        ScheduledFor = SqliteArchive.TimeOf(row, 9),
        Due = SqliteArchive.TimeOf(row, 10),
        LeaseUntil = SqliteArchive.TimeOf(row, 11),
        Failures = row.GetInt32(12),
        Crashes = row.GetInt32(13),
        IsRefused = row.GetBoolean(14),
        IsRouted = row.GetBoolean(15),
        Error = SqliteStatements.Bytes(row, 16),
        Envelope = SqliteStatements.Bytes(row, 17),
    };

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    public static long? FindPostponed(SqliteSession session, DurableKey key, DateTimeOffset now) => session.First<long?>(
        $"""
        select seq from mesh_message where service = $0 and key = $1 and {RowSql.IsFailed} and kind = 'message' and not refused
        union all
        select seq from mesh_message
         where service = $0 and key = $1 and {RowSql.IsSetAside} and lane = 'retrying' and due > $2 and kind = 'message' and not refused
        limit 1
        """,
        row => row.GetInt64(0),
        key.Service, key.Key, now.ToUnixTimeMilliseconds());

    /// <inheritdoc cref="IStateDatabase.CountMailAsync"/>
    public static int Count(SqliteSession session, DurableKey key, int limit) =>
        session.First(CountOfKey, row => row.GetInt32(0), key.Service, key.Key, limit);

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    public static IReadOnlyList<StoredMessage> List(
        SqliteSession session, DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        session.All(ListOfKey, ReadMessage, key.Service, key.Key, JsonSerializer.Serialize(methods), limit, areDelayed);

    /// <summary>Goes from key to key in the index, however many messages each of them has.</summary>
    public static MailFound FindMail(SqliteSession session, string service, string from, bool skipsJobs = false)
    {
        var (keys, kind) = (new List<WaitingMail>(), skipsJobs ? RowSql.OnlyMessages : "");
        for (var next = Find(">=", from); next is { } found && keys.Count <= MailFound.PageSize; next = Find(">", found.Key.Key))
        {
            keys.Add(found);
        }

        return MailFound.Of(keys);

        WaitingMail? Find(string after, string key) => session.First<WaitingMail?>(
            $"select key, seq from mesh_message where service = $0 and key {after} $1 and {IsWaiting} {kind} order by key, seq limit 1",
            row => new WaitingMail(new DurableKey(service, row.GetString(0)), row.GetInt64(1)),
            service, key);
    }

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    public static IReadOnlyList<WaitingMail> FindNewestMail(SqliteSession session, string service, long after) => session.All(
        $"""
        select key, seq from (select service, key, seq, lane, due from mesh_message where seq > $1 order by seq desc limit 1000)
         where service = $0 and {IsWaiting} order by seq desc
        """,
        row => new WaitingMail(new DurableKey(service, row.GetString(0)), row.GetInt64(1)),
        service,
        after);

    /// <inheritdoc cref="IStateDatabase.FindServicesWithMailAsync"/>
    public static IReadOnlyList<string> FindServicesWithMail(SqliteSession session, IReadOnlyList<string> services) => session.All(
        $"select s.value from json_each($0) as s where exists (select 1 from mesh_message where service = s.value and {IsWaiting})",
        row => row.GetString(0),
        JsonSerializer.Serialize(services));

    /// <inheritdoc cref="IStateDatabase.FindServicesWithDueWorkAsync"/>
    public static IReadOnlyList<string> FindServicesWithDueWork(
        SqliteSession session, IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) => session.All(
        $"""
        select s.value from json_each($0) as s
         where exists (select 1 from mesh_state where service = s.value and wake >= $1 and wake <= $2)
            or exists (select 1 from mesh_message where service = s.value and due >= $1 and due <= $2)
            or exists (select 1 from mesh_message where service = s.value and {RowSql.IsNew})
            or exists (select 1 from mesh_message where service = s.value and {RowSql.IsLeased})
        """,
        row => row.GetString(0),
        JsonSerializer.Serialize(services), from.ToUnixTimeMilliseconds(), until.ToUnixTimeMilliseconds());

    /// <summary>Finds the keys that have something due.</summary>
    public static DueFound FindDue(SqliteSession session, string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) => DueFound.Of(
        service,
        session.All(
            $"""
            select * from (
              select * from (select wake as due, key from mesh_state
                where service = $0 and (wake, key) >= ($1, $2) and wake <= $3 order by wake, key limit 1001)
              union all
              select * from (select due, key from mesh_message
                where service = $0 and (due, key) >= ($1, $2) and due <= $3 {(skipsJobs ? RowSql.OnlyMessages : "")} order by due, key limit 1001)
            ) order by due, key limit 1001
            """,
            row => new DuePlace(DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(0)), row.GetString(1)),
            service, from.Due.ToUnixTimeMilliseconds(), from.Key, until.ToUnixTimeMilliseconds()));

    private static string SelectDue(WorkState state) => $"""
        select seq from (select seq from mesh_message where {IsWanted} and {RowSql.IsSetAside} and lane = '{RowSql.ToText(state)}' and due <= $2
          order by due, seq limit {2 * MailboxBatch.MaxLimit})
        """;
}
