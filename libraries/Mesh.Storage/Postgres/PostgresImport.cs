using System.Security.Cryptography;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Stores the items of an export in one transaction.</summary>
internal static class PostgresImport
{
    private const int MaxItemsAtOnce = 1_000;
    private const int MaxBytesAtOnce = 4 * 1024 * 1024;

    private const string IsEmpty = """
        lock table mesh_state, mesh_message in exclusive mode;
        select service, key from mesh_state union all select service, key from mesh_message limit 1
        """;

    private const string Keys = """
        insert into mesh_state as s (service, key, claim, version, shape, state, reminders, wake)
        select * from unnest($1, $2, $3, $4, $5, $6, $7, $8)
        on conflict (service, key) do update
           set claim = excluded.claim, version = s.version + 1, shape = excluded.shape, state = excluded.state, reminders = excluded.reminders,
               wake = excluded.wake
         where $9 or (s.state is null and s.reminders is null)
        returning service, key, xmax <> 0 -- not 0: it was there
        """;

    private const string Messages = $"""
        with stored as (
          insert into mesh_message (id, service, key, args, {PostgresRowArrays.Facts})
          select id, service, key, args, {PostgresRowArrays.Facts} from {PostgresRowArrays.Rows} order by position
          returning seq, id
        )
        insert into mesh_answer (id, digest, answer, message, origin)
        select a.id, a.digest, decode(a.answer, 'hex'), stored.seq, stored.id
          from unnest($2, $18) as m(id, answers) join stored on stored.id = m.id, json_to_recordset(m.answers) as a(id uuid, digest bigint, answer text)
         where m.answers is not null
            on conflict (id) do update set message = excluded.message
        """;

    /// <summary>The stored replies to the calls of reminders.</summary>
    private const string Reminders = """
        with called as materialized (
          select k.service, k.key, a.* from unnest($1, $2, $3) as k(service, key, answers),
            json_to_recordset(k.answers) as a(reminder uuid, mark text, id uuid, digest bigint, answer text)
        ), noted as (
          insert into mesh_origin (id, service, key, mark) select distinct reminder, service, key, mark from called on conflict do nothing
        )
        insert into mesh_answer (id, digest, answer, origin) select id, digest, decode(answer, 'hex'), reminder from called on conflict do nothing
        """;

    private const string InboxIds =
        "insert into mesh_inbox (id, expires, repeats, methods) select * from unnest($1, $2, $3, $4) on conflict do nothing";

    private static readonly string RowsOfKeys = $"""
        (select distinct * from unnest($1, $2) as k(service, key)) as k,
          lateral ({RowSql.SelectAll("seq, id", "service = k.service and key = k.key")}) as m
        """;

    /// <summary>Finds a message with one of some ids in some mailboxes.</summary>
    private static readonly string FindMessage = $"select k.service, k.key from {RowsOfKeys} where m.id in (select unnest($3)) limit 1";

    private static readonly string DeleteMessages = $"delete from mesh_message where seq in (select m.seq from {RowsOfKeys})";

    /// <summary>Returns the keys that had a row.</summary>
    public static async Task<IReadOnlyList<DurableKey>> RunAsync(
        NpgsqlConnection connection, IEnumerable<StoredItem> items, ImportMode mode, bool hasCollectionTables)
    {
        await using var transaction = await connection.BeginTransactionAsync().ConfigureAwait(false);
        await ExecuteAsync(
            connection, $"set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0; {PostgresStatements.WaitForDisk}")
            .ConfigureAwait(false);
        if (mode == ImportMode.IntoEmpty && await FindAnyAsync(connection).ConfigureAwait(false) is { } there)
        {
            throw new StoreRefusedException(ImportFaults.NotEmpty(there));
        }

        var known = new List<DurableKey>();
        foreach (var part in Parts(items))
        {
            known.AddRange(await StoreAsync(connection, [.. part.OfType<KeyItem>()], mode).ConfigureAwait(false));
            if (hasCollectionTables)
            {
                await PostgresEntryImport.ClearAsync(connection, [.. part.OfType<KeyItem>()], mode).ConfigureAwait(false);
                known.AddRange(await PostgresEntryImport.StoreAsync(connection, part.OfType<EntryItem>(), mode).ConfigureAwait(false));
            }
            else if (part.Exists(item => item is EntryItem))
            {
                throw new StoreRefusedException($"Cannot import the entries of collections: {PostgresFaults.NoCollectionTables}.");
            }

            List<MessageItem> messages = [.. part.OfType<MessageItem>()];
            if (mode == ImportMode.Add && await FindAsync(connection, messages).ConfigureAwait(false) is { } receiver)
            {
                throw new StoreRefusedException(ImportFaults.MessageIsThere(receiver));
            }

            await StoreAsync(connection, messages).ConfigureAwait(false);
            if (part.OfType<InboxIdItem>().ToList() is { Count: > 0 } ids)
            {
                await StoreAsync(connection, ids).ConfigureAwait(false);
            }
        }

        await using var commit = new NpgsqlCommand("commit", connection) { CommandTimeout = 0 }; // it may wait for a standby
        await commit.ExecuteNonQueryAsync().ConfigureAwait(false);
        return [.. known.Distinct()];
    }

    /// <summary>Runs statements without parameters.</summary>
    public static async Task ExecuteAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    private static async Task<DurableKey?> FindAnyAsync(NpgsqlConnection connection)
    {
        await using var command = new NpgsqlCommand(IsEmpty, connection);
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        return await rows.ReadAsync().ConfigureAwait(false) ? new DurableKey(rows.GetString(0), rows.GetString(1)) : null;
    }

    /// <summary>Returns the receiver of one of these messages that is stored already; null if none is.</summary>
    private static async Task<DurableKey?> FindAsync(NpgsqlConnection connection, List<MessageItem> messages)
    {
        await using var command = new NpgsqlCommand(FindMessage, connection) { CommandTimeout = 0 };
        AddNames(command.Parameters, messages);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Uuid, messages, message => message.Message.Id);
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        return await rows.ReadAsync().ConfigureAwait(false) ? new DurableKey(rows.GetString(0), rows.GetString(1)) : null;
    }

    private static async Task<List<DurableKey>> StoreAsync(NpgsqlConnection connection, List<KeyItem> keys, ImportMode mode)
    {
        keys.Sort((one, other) => one.Key.CompareTo(other.Key)); // as commits lock them
        if (keys.Zip(keys.Skip(1)).FirstOrDefault(pair => pair.First.Key == pair.Second.Key) is { First: { } twice })
        {
            throw new StoreRefusedException(ImportFaults.Twice(twice.Key));
        }

        if (mode == ImportMode.Replace)
        {
            await DeleteMessagesAsync(connection, keys).ConfigureAwait(false);
        }

        var stored = new Dictionary<DurableKey, bool>(keys.Count);
        await using (var command = new NpgsqlCommand(Keys, connection) { CommandTimeout = 0 })
        {
            AddNames(command.Parameters, keys);
            CommitArrays.Add(
                command.Parameters, NpgsqlDbType.Bigint, keys, _ => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))));
            CommitArrays.Add(command.Parameters, NpgsqlDbType.Bigint, keys, key => key.Stored.Version);
            CommitArrays.Add(command.Parameters, NpgsqlDbType.Integer, keys, key => key.Stored.Shape);
            CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, keys, key => key.Stored.State);
            CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, keys, key => key.Stored.Reminders);
            CommitArrays.Add(command.Parameters, NpgsqlDbType.TimestampTz, keys, key => key.Stored.Wake?.UtcDateTime);
            command.Parameters.Add(new NpgsqlParameter<bool> { TypedValue = mode == ImportMode.Replace });
            await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                stored[new DurableKey(rows.GetString(0), rows.GetString(1))] = rows.GetBoolean(2);
            }
        }

        if (keys.FindAll(key => key.Answers is not null) is { Count: > 0 } callers)
        {
            await using var command = new NpgsqlCommand(Reminders, connection) { CommandTimeout = 0 };
            AddNames(command.Parameters, callers);
            CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, callers, key => key.Answers);
            await command.ExecuteNonQueryAsync().ConfigureAwait(false);
        }

        return stored.Count == keys.Count
            ? [.. stored.Where(one => one.Value).Select(one => one.Key)]
            : throw new StoreRefusedException(ImportFaults.IsThere(keys.First(key => !stored.ContainsKey(key.Key)).Key));
    }

    private static async Task StoreAsync(NpgsqlConnection connection, List<MessageItem> messages)
    {
        await using var command = new NpgsqlCommand(Messages, connection) { CommandTimeout = 0 };
        PostgresRowArrays.Add(command.Parameters, messages);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, messages, message => message.Answers);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    private static async Task StoreAsync(NpgsqlConnection connection, List<InboxIdItem> ids)
    {
        await using var command = new NpgsqlCommand(InboxIds, connection) { CommandTimeout = 0 };
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Uuid, ids, item => item.Id);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.TimestampTz, ids, item => item.Row.Expires.UtcDateTime);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Bigint, ids, item => item.Row.Repeats);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, ids, item => item.Row.Methods);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    private static async Task DeleteMessagesAsync(NpgsqlConnection connection, List<KeyItem> keys)
    {
        await using var command = new NpgsqlCommand(DeleteMessages, connection) { CommandTimeout = 0 };
        AddNames(command.Parameters, keys);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    private static void AddNames(NpgsqlParameterCollection parameters, IReadOnlyList<StoredItem> items)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Text, items, item => item.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, items, item => item.Key.Key);
    }

    private static IEnumerable<List<StoredItem>> Parts(IEnumerable<StoredItem> items)
    {
        var (part, bytes) = (new List<StoredItem>(), 0);
        foreach (var item in items)
        {
            part.Add(item);
            bytes += item.Bytes;
            if (part.Count == MaxItemsAtOnce || bytes > MaxBytesAtOnce)
            {
                yield return part;
                (part, bytes) = ([], 0);
            }
        }

        if (part.Count > 0)
        {
            yield return part;
        }
    }
}
