using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Imports the entries of collections, in the transaction of a <see cref="PostgresImport"/>.</summary>
internal static class PostgresEntryImport
{
    private const string Won = "with won as (select * from unnest($1, $2) with ordinality as k(service, key, n))";

    /// <summary>Runs first, so that the next statement sees every commit of these keys.</summary>
    private const string TakeFromOwners = """
        update mesh_state s set claim = claim # (random() * 9e18)::bigint, version = version + 1
          from unnest($1, $2) as k(service, key) where s.service = any (array[k.service]) and s.key = k.key
        returning s.service, s.key
        """;

    /// <summary>Returns a key whose entry was replaced or whose collection was cleared.</summary>
    private static readonly string Write = $"""
        {Won} {CollectionCommit.GetSql(3)}
        select service, key from touched where id in (select collection from put where not is_new)
        union all select service, key from mesh_collection join won using (service, key) where n = any ($10) limit 1
        """;

    /// <summary>Clears the collections of imported keys, whose rows are locked.</summary>
    /// <exception cref="StoreRefusedException">A key has a collection, and the import must not replace it.</exception>
    public static async Task ClearAsync(NpgsqlConnection connection, IReadOnlyList<KeyItem> keys, ImportMode mode)
    {
        var writes = keys.Select(key => (key.Key, new CollectionWrites(ClearsAll: true, []))).ToArray();
        if (await WriteAsync(connection, writes).ConfigureAwait(false) is { } key && mode != ImportMode.Replace)
        {
            throw new StoreRefusedException(ImportFaults.IsThere(key));
        }
    }

    /// <summary>Stores entries, and returns their keys that have a row.</summary>
    /// <exception cref="StoreRefusedException">An entry exists, and the import must not replace it.</exception>
    public static async Task<List<DurableKey>> StoreAsync(NpgsqlConnection connection, IEnumerable<EntryItem> entries, ImportMode mode)
    {
        var writes = entries.GroupBy(entry => entry.Key).OrderBy(key => key.Key)
            .Select(key => (key.Key, Writes: new CollectionWrites(ClearsAll: false, [.. key.GroupBy(entry => entry.Collection).Select(ToWrite)])))
            .ToArray();
        var known = await RunAsync(connection, TakeFromOwners, writes, _ => { }).ConfigureAwait(false);
        return await WriteAsync(connection, writes).ConfigureAwait(false) is { } key && mode != ImportMode.Replace
            ? throw new StoreRefusedException(ImportFaults.EntryIsThere(key))
            : known;

        CollectionWrite ToWrite(IGrouping<string, EntryItem> collection)
        {
            EntryWrite[] distinct = [.. collection.Reverse().Select(item => new EntryWrite(item.Entry.Key, item.Entry.Value)).DistinctBy(write => write.Key)];
            return distinct.Length < collection.Count() && mode != ImportMode.Replace
                ? throw new StoreRefusedException(ImportFaults.EntryIsThere(collection.First().Key))
                : new(collection.Key, IsCleared: false, distinct);
        }
    }

    private static async Task<DurableKey?> WriteAsync(NpgsqlConnection connection, (DurableKey Key, CollectionWrites Writes)[] writes)
    {
        var found = await RunAsync(connection, Write, writes, parameters => CollectionCommit.AddParameters(parameters, [.. writes.Select(one => one.Writes)]))
            .ConfigureAwait(false);
        return found.Count == 0 ? null : found[0];
    }

    private static async Task<List<DurableKey>> RunAsync(
        NpgsqlConnection connection, string sql, (DurableKey Key, CollectionWrites Writes)[] writes, Action<NpgsqlParameterCollection> addParameters)
    {
        var keys = new List<DurableKey>();
        if (writes.Length == 0)
        {
            return keys;
        }

        await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 0 };
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, writes, one => one.Key.Service);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, writes, one => one.Key.Key);
        addParameters(command.Parameters);
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            keys.Add(new(rows.GetString(0), rows.GetString(1)));
        }

        return keys;
    }
}
