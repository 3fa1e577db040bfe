
namespace Mesh.Storage.Sqlite;

/// <summary>Stored replies in SQLite, and how long they are kept.</summary>
internal static class SqliteReplies
{
    private const string FindReply = """
        select digest, answer from mesh_reply_3 where id = $0
        union all select digest, answer from mesh_reply_4 where id = $0
        union all select digest, answer from mesh_reply_5 where id = $0
        union all select digest, answer from mesh_answer where id = $0
        """;

    /// <summary>Finds a reply.</summary>
    public static StoredReply? Find(SqliteSession session, Guid id) => session.First(
        FindReply,
        row => new StoredReply(id, row.GetInt64(0), SqliteStatements.Bytes(row, 1)!),
        Bytes(id));

    /// <summary>Stores a reply.</summary>
    public static void Add(SqliteSession session, StoredReply reply)
    {
        session.Execute(
            $"insert into mesh_reply_{3 + (PeriodOf(session) % 3)} (id, digest, answer) values ($0, $1, $2)",
            Bytes(reply.Id), reply.Digest, reply.Answer);
        if (reply.Origin is { } origin)
        {
            session.Execute(
                "insert into mesh_answer (id, digest, answer, message, origin) values ($0, $1, $2, $3, $4) on conflict do nothing",
                Bytes(reply.Id), reply.Digest, reply.Answer, origin.Message, Bytes(origin.Id));
        }
    }

    /// <summary>Writes what requests write. What it stores goes with the old replies.</summary>
    public static int Check(SqliteSession session) => session.Execute(
        $"insert into mesh_reply_{3 + (PeriodOf(session) % 3)} (id, digest, answer) values ($0, 0, x'')", Bytes(Guid.NewGuid()));

    /// <summary>Records the key of a reminder.</summary>
    public static int NoteReminder(SqliteSession session, Guid id, DurableKey key, string mark) => session.Execute(
        "insert into mesh_origin (id, service, key, mark) values ($0, $1, $2, $3) on conflict do nothing",
        Bytes(id), key.Service, key.Key, mark);

    /// <inheritdoc cref="IStateDatabase.RemoveOldRepliesAsync"/>
    public static long RemoveOld(SqliteSession session, long? passed)
    {
        session.Execute("update mesh_schema set period = period + 1 where period = $0", passed);
        var period = PeriodOf(session);

        // The next period fills this table: its replies are older than all of the last period.
        session.Execute($"delete from mesh_reply_{3 + ((period + 1) % 3)}");
        session.Execute("""
            delete from mesh_answer where case when message is null
              then not exists (select 1 from mesh_origin o where o.id = origin)
              else not exists (select 1 from mesh_message m where m.seq = message and m.id is mesh_answer.origin) end
            """);
        session.Execute($"""
            delete from mesh_origin where not exists (
              select 1 from mesh_state s where s.service = mesh_origin.service and s.key = mesh_origin.key and instr(s.reminders, mark) > 0)
            and not exists ( -- the reminder has become a message
              {RowSql.SelectAll("1", "service = mesh_origin.service and key = mesh_origin.key and id = mesh_origin.id")})
            """);
        return period;
    }

    /// <summary>Encodes an id as all builds store it.</summary>
    public static byte[]? Bytes(Guid? id) => id?.ToByteArray(bigEndian: true);

    private static long PeriodOf(SqliteSession session) => session.First("select period from mesh_schema", row => row.GetInt64(0));
}
