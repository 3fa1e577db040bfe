using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>The SQL statements. JSON goes in and out as UTF-8, so that it needs no conversion.</summary>
internal static class SqliteStatements
{
    private const string IsEmpty = $"state is null and reminders is null and wake is null and not {SqliteCollections.KeyHasAny}";

    /// <summary>Selects one message. Parameters 0 to 3 are its number, its id, and the service and key of its receiver.</summary>
    public const string MessageCondition = "seq = $0 and id is $1 and service = $2 and key = $3";

    private const string UpdateState = """
        update mesh_state
           set version = version + 1, shape = $4, state = cast($5 as text), reminders = cast($6 as text), wake = $7
         where service = $0 and key = $1 and claim = $2 and version = $3
        """;

    /// <summary>Writes a claim, makes the row if it is missing, and returns what the row holds.</summary>
    public static StoredState Claim(SqliteSession session, KeyClaim claim)
    {
        session.Execute(
            "insert into mesh_state (service, key, claim) values ($0, $1, $2) on conflict do update set claim = excluded.claim",
            claim.Key.Service, claim.Key.Key, claim.Claim);
        return Read(session, claim.Key)!.Stored;
    }

    /// <summary>Reads a row, or null if there is none.</summary>
    public static StoredRow? Read(SqliteSession session, DurableKey key) => session.First(
        "select claim, version, shape, state, reminders, wake from mesh_state where service = $0 and key = $1",
        row => new StoredRow(
            row.GetInt64(0),
            new StoredState(
                row.GetInt64(1),
                row.GetInt32(2),
                Bytes(row, 3),
                Bytes(row, 4),
                row.IsDBNull(5) ? null : DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(5)))),
        key.Service, key.Key);

    /// <summary>Deletes a row that holds nothing.</summary>
    public static int Release(SqliteSession session, KeyVersion key) => session.Execute(
        $"delete from mesh_state as s where service = $0 and key = $1 and claim = $2 and version = $3 and {IsEmpty}",
        key.Key.Service, key.Key.Key, key.Claim, key.Version);

    /// <inheritdoc cref="IStateDatabase.FindEmptyKeysAsync"/>
    public static EmptyKeyPage FindEmptyKeys(SqliteSession session, string service, string from) => EmptyKeyPage.Create(session.All(
        $"select key, claim, version, {IsEmpty} from mesh_state as s where service = $0 and key >= $1 order by key limit $2",
        row => (new KeyVersion(new(service, row.GetString(0)), row.GetInt64(1), row.GetInt64(2)), row.GetBoolean(3)),
        service, from, EmptyKeyPage.RowCount));

    /// <summary>Flushes all commits to disk; a reader may delay that until the next time.</summary>
    public static bool SyncAll(SqliteSession session) => session.First("pragma wal_checkpoint(passive)", row => row.GetInt64(0) == 0);

    /// <summary>Stores a commit with its messages and its reply. Returns false, and stores nothing, if a precondition does not hold.</summary>
    public static bool TryCommit(SqliteSession session, KeyCommit commit)
    {
        if (!TryUpdateState(session, commit))
        {
            return false;
        }

        var key = commit.Before.Key;
        foreach (var message in commit.Consumed)
        {
            session.Execute(
                $"delete from mesh_message where {MessageCondition}", message.Seq, SqliteReplies.Bytes(message.Id), key.Service, key.Key);
        }

        if (commit.JobEnd is { } end)
        {
            SqliteJobs.Record(session, end.Key, end.Record);
        }

        SqliteMailboxes.Add(session, commit.Sent);
        if (commit.Collections is { } writes)
        {
            SqliteCollections.Write(session, key, writes);
        }

        SqliteIndexTables.Write(session, key, commit.IndexValues);
        foreach (var reply in commit.AllReplies)
        {
            SqliteReplies.Add(session, reply);
        }

        return true;
    }

    /// <summary>
    /// Stores the state of a commit if its claim and version hold, and its request has no stored reply. Returns whether that was so.
    /// </summary>
    private static bool TryUpdateState(SqliteSession session, KeyCommit commit)
    {
        if (commit.AllReplies.Any(reply => SqliteReplies.Find(session, reply.Id) is not null))
        {
            return false;
        }

        var (key, claim, version) = commit.Before;
        foreach (var message in commit.Consumed)
        {
            if (session.First(
                $"select seq from mesh_message where {MessageCondition}",
                row => row.GetInt64(0), message.Seq, SqliteReplies.Bytes(message.Id), key.Service, key.Key) == 0)
            {
                return false; // see KeyCommit.Consumed
            }
        }

        return session.Execute(
            UpdateState, key.Service, key.Key, claim, version, commit.Shape, commit.State, commit.Reminders,
            commit.Wake?.ToUnixTimeMilliseconds()) > 0;
    }

    /// <summary>Reads a column as bytes, or null.</summary>
    public static byte[]? Bytes(SqliteDataReader row, int column) => row.IsDBNull(column) ? null : row.GetFieldValue<byte[]>(column);
}
