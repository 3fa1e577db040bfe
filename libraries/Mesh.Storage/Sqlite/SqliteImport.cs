using System.Security.Cryptography;

namespace Mesh.Storage.Sqlite;

/// <summary>Imports an export into an SQLite file.</summary>
internal static class SqliteImport
{
    /// <summary>UUIDs have dashes in PostgreSQL's.</summary>
    private const string ReadAnswers = "select unhex(value ->> 'id', '-'), cast(value ->> 'digest' as integer), unhex(value ->> 'answer')";

    /// <inheritdoc cref="IStateArchive.ImportAsync"/>
    public static IReadOnlyList<DurableKey> Run(SqliteSession session, IEnumerable<StoredItem> items, ImportMode mode)
    {
        if (mode == ImportMode.IntoEmpty && session.First(
            "select service, key from mesh_state union all select service, key from mesh_message "
                + "union all select service, key from mesh_collection limit 1",
            SqliteArchive.ReadName) is { Service: not null } there)
        {
            throw new StoreRefusedException(ImportFaults.NotEmpty(there));
        }

        var known = new List<DurableKey>();
        DurableKey? owner = null; // of the previous entry
        var waiting = new Dictionary<DurableKey, HashSet<Guid?>>(); // the ids of the messages that were there before
        foreach (var item in items)
        {
            if (item is KeyItem row && Import(session, row, mode))
            {
                known.Add(row.Key);
            }
            else if (item is EntryItem entry)
            {
                if (entry.Key != owner && SqliteArchive.TakeFromOwner(session, entry.Key))
                {
                    known.Add(entry.Key);
                }

                owner = entry.Key;
                Import(session, entry, mode);
            }
            else if (item is InboxIdItem inbox)
            {
                session.Execute(
                    "insert into mesh_inbox (id, expires, repeats, methods) values ($0, $1, $2, $3) on conflict do nothing",
                    SqliteReplies.Bytes(inbox.Id), inbox.Row.Expires.ToUnixTimeMilliseconds(), inbox.Row.Repeats, inbox.Row.Methods);
            }
            else if (item is MessageItem message)
            {
                if (mode == ImportMode.Add && message.Message.Id is not null
                    && (waiting.TryGetValue(message.Key, out var ids) ? ids : waiting[message.Key] = IdsOf(session, message.Key))
                        .Contains(message.Message.Id))
                {
                    throw new StoreRefusedException(ImportFaults.MessageIsThere(message.Key));
                }

                Import(session, message.Key, message.Message);
                if (message is { Answers: { } answers, Message.Id: { } id })
                {
                    session.Execute(
                        $"""
                        insert into mesh_answer (id, digest, answer, message, origin) {ReadAnswers}, $1, $2 from json_each(cast($0 as text)) where true
                            on conflict do update set message = excluded.message
                        """,
                        answers, session.First("select last_insert_rowid()", row => row.GetInt64(0)), SqliteReplies.Bytes(id));
                }
            }
        }

        return [.. known.Distinct()];
    }

    private static HashSet<Guid?> IdsOf(SqliteSession session, DurableKey key) => [.. session.All<Guid?>(
        RowSql.SelectAll("id", "service = $0 and key = $1"),
        row => SqliteStatements.Bytes(row, 0) is { } id ? new Guid(id, bigEndian: true) : null,
        key.Service, key.Key)];

    private static void Import(SqliteSession session, DurableKey key, StoredMessage row) => session.Execute(
        """
        insert into mesh_message (id, service, key, kind, state, method, args, name, scheduled_for, due, failures, crashes, refused, routed,
                                  error, envelope)
        values ($0, $1, $2, $3, $4, $5, cast($6 as text), $7, $8, $9, $10, $11, $12, $13, cast($14 as text), cast($15 as text))
        """,
        SqliteReplies.Bytes(row.Id), key.Service, key.Key, RowSql.ToText(row.Kind), RowSql.ToText(row.State), row.Method, row.Body,
        row.Label, row.ScheduledFor?.ToUnixTimeMilliseconds(), row.Due?.ToUnixTimeMilliseconds(), row.Failures, row.Crashes, row.IsRefused,
        row.IsRouted, row.Error, row.Envelope);

    private static void Import(SqliteSession session, EntryItem item, ImportMode mode)
    {
        var growth = SqliteCollections.Write(session, item.Key, item.Collection, [new(item.Entry.Key, item.Entry.Value)]);
        if (growth == 0 && mode != ImportMode.Replace)
        {
            throw new StoreRefusedException(ImportFaults.EntryIsThere(item.Key));
        }
    }

    /// <summary>Stores a key, and returns whether it had a row.</summary>
    private static bool Import(SqliteSession session, KeyItem item, ImportMode mode)
    {
        var key = item.Key;
        var there = session.First(
            "select 1 + (state is not null or reminders is not null) from mesh_state where service = $0 and key = $1",
            row => row.GetInt64(0), key.Service, key.Key);
        var hadCollections = SqliteCollections.Clear(session, key, name: null); // a refusal rolls this back
        if (mode != ImportMode.Replace && (there == 2 || hadCollections))
        {
            throw new StoreRefusedException(ImportFaults.IsThere(key));
        }

        if (mode == ImportMode.Replace)
        {
            session.Execute(
                $"delete from mesh_message where seq in ({RowSql.SelectAll("seq", "service = $0 and key = $1")})", key.Service, key.Key);
        }

        session.Execute(
            """
            insert into mesh_state (service, key, claim, version, shape, state, reminders, wake)
            values ($0, $1, $2, $3, $4, cast($5 as text), cast($6 as text), $7)
            on conflict do update set claim = excluded.claim, version = version + 1, shape = excluded.shape, state = excluded.state,
              reminders = excluded.reminders, wake = excluded.wake
            """,
            key.Service, key.Key, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))), item.Stored.Version,
            item.Stored.Shape,
            item.Stored.State, item.Stored.Reminders, item.Stored.Wake?.ToUnixTimeMilliseconds());
        if (item.Answers is { } answers)
        {
            session.Execute(
                """
                insert into mesh_origin (id, service, key, mark)
                select distinct unhex(value ->> 'reminder', '-'), $1, $2, value ->> 'mark' from json_each(cast($0 as text)) where true on conflict do nothing
                """,
                answers, key.Service, key.Key);
            session.Execute(
                $"""
                insert into mesh_answer (id, digest, answer, origin)
                {ReadAnswers}, unhex(value ->> 'reminder', '-') from json_each(cast($0 as text)) where true on conflict do nothing
                """,
                answers);
        }

        return there > 0;
    }
}
