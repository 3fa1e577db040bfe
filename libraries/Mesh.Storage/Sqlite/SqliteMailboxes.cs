using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>Messages in SQLite, and the search for keys that have something to do.</summary>
internal static class SqliteMailboxes
{
    /// <summary>Adds messages to the mailboxes of their receivers, in their order.</summary>
    public static void Add(SqliteSession session, IReadOnlyList<OutgoingMessage> messages)
    {
        foreach (var message in messages)
        {
            session.Execute(
                "insert into mesh_message (service, key, method, body, id, tries, due, parked) "
                + "values ($0, $1, $2, cast($3 as text), $4, $5, $6, $6 is not null)",
                message.To.Service, message.To.Key, message.Method, message.Body, SqliteReplies.Bytes(message.Id), message.Tries,
                message.Due?.ToUnixTimeMilliseconds());
        }
    }

    /// <summary>Returns the messages that are ready in a mailbox, and counts each message as begun.</summary>
    public static List<StoredMessage> Take(SqliteSession session, DurableKey mailbox, DateTimeOffset now, int limit)
    {
        var messages = session.All(
            """
            select seq, method, body, tries, id from (
              select *, row_number() over (order by seq) as place, sum(length(cast(body as blob))) over (order by seq) as bytes from (
                select * from (select seq, method, body, tries, id from mesh_message
                  where service = $0 and key = $1 and not parked order by seq limit $3)
                union all
                select seq, method, body, tries, id from mesh_message where seq in (
                  select seq from (select seq from mesh_message
                    where service = $0 and key = $1 and parked and due <= $2 order by due limit 256) order by seq limit $3)))
             where place <= $3 and bytes - length(cast(body as blob)) < 262144 order by seq
            """,
            row => ReadMessage(row, 0),
            mailbox.Service, mailbox.Key, now.ToUnixTimeMilliseconds(), limit);
        foreach (var message in messages.Where(message => message.Tries >= 0))
        {
            session.Execute("update mesh_message set tries = tries - $1 where seq = $0", message.Seq, MessageTries.PerEnd);
        }

        return messages;
    }

    /// <summary>Postpones or parks a message.</summary>
    public static int Postpone(SqliteSession session, DurableKey key, MessageName message, int tries, DateTimeOffset? due, byte[]? body) =>
        session.Execute(
            "update mesh_message set tries = $4, due = $5, parked = 1, body = coalesce(cast($6 as text), body) "
            + $"where {SqliteStatements.MessageCondition}",
            message.Seq, SqliteReplies.Bytes(message.Id), key.Service, key.Key, tries, due?.ToUnixTimeMilliseconds(), body);

    /// <summary>Reads the columns <c>seq</c>, <c>method</c>, <c>body</c>, <c>tries</c> and <c>id</c>.</summary>
    public static StoredMessage ReadMessage(SqliteDataReader row, int column) =>
        new(row.GetInt64(column), row.GetString(column + 1), row.GetFieldValue<byte[]>(column + 2), row.GetInt32(column + 3))
        {
            Id = SqliteStatements.Bytes(row, column + 4) is { } id ? new Guid(id, bigEndian: true) : null,
        };

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    public static long? FindPostponed(SqliteSession session, DurableKey key, DateTimeOffset now) => session.First<long?>(
        "select seq from mesh_message where service = $0 and key = $1 and parked and (due is null or due > $2) and tries <> $3 "
        + $"and not {JobRows.IsOutsideOrderSql} limit 1",
        row => row.GetInt64(0),
        key.Service, key.Key, now.ToUnixTimeMilliseconds(), MessageTries.StoredIfForbidden);

    /// <summary>Counts the messages to a key, up to a limit.</summary>
    public static int Count(SqliteSession session, DurableKey key, int limit) => (int)session.First(
        """
        select count(*) from (
          select 1 from mesh_message where service = $0 and key = $1 and not parked
          union all
          select 1 from mesh_message where service = $0 and key = $1 and parked
          limit $2)
        """,
        row => row.GetInt64(0),
        key.Service, key.Key, limit);

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    public static IReadOnlyList<MessageName> List(
        SqliteSession session, DurableKey key, IReadOnlyList<string> methods, int limit, long before) =>
        session.All(
            """
            select seq, id from mesh_message where service = $0 and key = $1 and not parked and seq < $4
               and method in (select value from json_each($2))
            union all
            select seq, id from mesh_message where service = $0 and key = $1 and parked and seq < $4
               and method in (select value from json_each($2))
            order by seq limit $3
            """,
            row => new MessageName(row.GetInt64(0), SqliteStatements.Bytes(row, 1) is { } id ? new Guid(id, bigEndian: true) : null),
            key.Service, key.Key, JsonSerializer.Serialize(methods), limit, before);

    /// <summary>Goes from key to key in the index, however many messages each of them has.</summary>
    public static MailFound FindMail(SqliteSession session, string service, string from)
    {
        var keys = new List<WaitingMail>();
        for (var next = Find(">=", from); next is { } found && keys.Count <= MailFound.PageSize; next = Find(">", found.Key.Key))
        {
            keys.Add(found);
        }

        return MailFound.Of(keys);

        WaitingMail? Find(string after, string key) => session.First<WaitingMail?>(
            $"select key, seq from mesh_message where service = $0 and key {after} $1 and not parked order by key, seq limit 1",
            row => new WaitingMail(new DurableKey(service, row.GetString(0)), row.GetInt64(1)),
            service, key);
    }

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    public static IReadOnlyList<WaitingMail> FindNewestMail(SqliteSession session, string service, long after) => session.All(
        """
        select key, seq from (select service, key, seq, parked from mesh_message where seq > $1 order by seq desc limit 1000)
         where service = $0 and not parked order by seq desc
        """,
        row => new WaitingMail(new DurableKey(service, row.GetString(0)), row.GetInt64(1)),
        service,
        after);

    /// <inheritdoc cref="IStateDatabase.FindServicesWithMailAsync"/>
    public static IReadOnlyList<string> FindServicesWithMail(SqliteSession session, IReadOnlyList<string> services) => session.All(
        "select s.value from json_each($0) as s where exists (select 1 from mesh_message where service = s.value and not parked)",
        row => row.GetString(0),
        JsonSerializer.Serialize(services));

    /// <inheritdoc cref="IStateDatabase.FindServicesWithDueWorkAsync"/>
    public static IReadOnlyList<string> FindServicesWithDueWork(
        SqliteSession session, IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) => session.All(
        """
        select s.value from json_each($0) as s
         where exists (select 1 from mesh_state where service = s.value and wake >= $1 and wake <= $2)
            or exists (select 1 from mesh_message where service = s.value and due >= $1 and due <= $2)
        """,
        row => row.GetString(0),
        JsonSerializer.Serialize(services), from.ToUnixTimeMilliseconds(), until.ToUnixTimeMilliseconds());

    /// <summary>Finds the keys that have something due.</summary>
    public static DueFound FindDue(SqliteSession session, string service, DuePlace from, DateTimeOffset until) => DueFound.Of(
        service,
        session.All(
            """
            select * from (
              select * from (select wake as due, key from mesh_state
                where service = $0 and (wake, key) >= ($1, $2) and wake <= $3 order by wake, key limit 1001)
              union all
              select * from (select due, key from mesh_message
                where service = $0 and (due, key) >= ($1, $2) and due <= $3 order by due, key limit 1001)
            ) order by due, key limit 1001
            """,
            row => new DuePlace(DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(0)), row.GetString(1)),
            service, from.Due.ToUnixTimeMilliseconds(), from.Key, until.ToUnixTimeMilliseconds()));
}
