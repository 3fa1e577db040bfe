namespace Mesh.Storage.Sqlite;

/// <summary>
/// Stored replies in SQLite, and how long they are kept. Processes that know version 2 of the tables have three of their own, chosen by the
/// clock: while there are any, replies are in both.
/// </summary>
internal sealed class SqliteReplies(OlderNodes older)
{
    private const string OldSlot = "unixepoch() / 300 % 3"; // each lasts five minutes

    private const string FindNew = """
        select digest, answer from mesh_reply_3 where id = $0
        union all select digest, answer from mesh_reply_4 where id = $0
        union all select digest, answer from mesh_reply_5 where id = $0
        union all select digest, answer from mesh_answer where id = $0
        """;

    private const string FindAny = $"""
        {FindNew}
        union all select digest, answer from mesh_reply_0 where id = $0
        union all select digest, answer from mesh_reply_1 where id = $0
        union all select digest, answer from mesh_reply_2 where id = $0
        """;

    private volatile bool _hasOlder = true; // until the first removal finds none
    private bool _writesBoth;

    private bool HasOlder => _hasOlder || (_hasOlder = older.AreThere);

    /// <summary>Finds a reply.</summary>
    public StoredReply? Find(SqliteSession session, Guid id) => session.First(
        HasOlder ? FindAny : FindNew,
        row => new StoredReply(id, row.GetInt64(0), SqliteStatements.Bytes(row, 1)!),
        Bytes(id));

    /// <summary>Stores a reply.</summary>
    public void Add(SqliteSession session, StoredReply reply)
    {
        if (older.AreThere != _writesBoth)
        {
            _writesBoth = !_writesBoth;
            if (_writesBoth) // older nodes read only their own tables
            {
                session.Execute($"""
                    insert into mesh_reply_{First(session, OldSlot)}
                    select * from mesh_reply_3 union all select * from mesh_reply_4 union all select * from mesh_reply_5
                    """);
            }
        }

        Add($"mesh_reply_{3 + (PeriodOf(session) % 3)}");
        if (_writesBoth)
        {
            Add($"mesh_reply_{First(session, OldSlot)}");
        }

        if (reply.Origin is { } origin)
        {
            session.Execute(
                "insert into mesh_answer (id, digest, answer, message, origin) values ($0, $1, $2, $3, $4) on conflict do nothing",
                Bytes(reply.Id), reply.Digest, reply.Answer, origin.Message, Bytes(origin.Id));
        }

        void Add(string table) =>
            session.Execute($"insert into {table} (id, digest, answer) values ($0, $1, $2)", Bytes(reply.Id), reply.Digest, reply.Answer);
    }

    /// <summary>Writes what requests write. What it stores goes with the old replies.</summary>
    public static int Check(SqliteSession session) => session.Execute(
        $"insert into mesh_reply_{3 + (PeriodOf(session) % 3)} (id, digest, answer) values ($0, 0, x'')", Bytes(Guid.NewGuid()));

    /// <summary>Records the key of a reminder.</summary>
    public static int NoteReminder(SqliteSession session, Guid id, DurableKey key, string mark) => session.Execute(
        "insert into mesh_origin (id, service, key, mark) values ($0, $1, $2, $3) on conflict do nothing",
        Bytes(id), key.Service, key.Key, mark);

    /// <inheritdoc cref="IStateDatabase.RemoveOldRepliesAsync"/>
    public long RemoveOld(SqliteSession session, long? passed, bool dropsOlder)
    {
        session.Execute("update mesh_schema set period = period + 1 where period = $0", passed);
        var period = PeriodOf(session);

        // The next period fills this table: its replies are older than all of the last period.
        session.Execute($"delete from mesh_reply_{3 + ((period + 1) % 3)}");
        if (older.AreThere)
        {
            session.Execute($"delete from mesh_reply_{(First(session, OldSlot) + 1) % 3}");
        }
        else if (dropsOlder && _hasOlder)
        {
            session.Execute("delete from mesh_reply_0");
            session.Execute("delete from mesh_reply_1");
            session.Execute("delete from mesh_reply_2");
            _hasOlder = false;
        }

        session.Execute("""
            delete from mesh_answer where case when message is null
              then not exists (select 1 from mesh_origin o where o.id = origin)
              else not exists (select 1 from mesh_message m where m.seq = message and m.id is mesh_answer.origin) end
            """);
        session.Execute("""
            delete from mesh_origin where not exists (
              select 1 from mesh_state s where s.service = mesh_origin.service and s.key = mesh_origin.key and instr(s.reminders, mark) > 0)
            and not exists ( -- it became a message; there is an index for each
              select 1 from mesh_message m where m.service = mesh_origin.service and m.key = mesh_origin.key and m.id = mesh_origin.id and not m.parked)
            and not exists (
              select 1 from mesh_message m where m.service = mesh_origin.service and m.key = mesh_origin.key and m.id = mesh_origin.id and m.parked)
            """);
        return period;
    }

    /// <summary>Encodes an id as all builds store it.</summary>
    public static byte[]? Bytes(Guid? id) => id?.ToByteArray(bigEndian: true);

    private static long PeriodOf(SqliteSession session) => First(session, "period from mesh_schema");

    private static long First(SqliteSession session, string what) => session.First($"select {what}", row => row.GetInt64(0));
}
