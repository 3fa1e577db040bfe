using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of the commit statement that changes collections.</summary>
internal static class CollectionCommit
{
    public const int ParameterCount = 8;

    /// <summary>
    /// Returns the SQL, which follows a query <c>won</c> with the columns <c>n</c>, <c>service</c> and <c>key</c>. A collection is cleared
    /// by giving it a new id. Only the writer of a key's row changes its collections, so the statement's snapshot is current for them.
    /// </summary>
    /// <param name="first">The number of its first parameter.</param>
    public static string GetSql(int first) => $"""
        , touched as materialized (
          select t.place, w.service, w.key, t.name, case when t.is_cleared then o.id end as cleared_id,
                 case when t.is_cleared or o.id is null then t.id else o.id end as id,
                 case when t.is_cleared or o.id is null then 0 else o.size end as size
            from unnest(${first}, ${first + 1}, ${first + 2}, ${first + 3}) with ordinality as t(n, name, is_cleared, id, place)
            join won w on w.n = t.n
            left join lateral (
              select id, size from mesh_collection where service = w.service and key = w.key and name = t.name limit 1) o on true
        ), written as materialized (
          select t.id, e.entry, e.value
            from unnest(${first + 4}, ${first + 5}, ${first + 6}) as e(place, entry, value) join touched t on t.place = e.place
        ), put as (
          insert into mesh_entry select id, entry, value from written where value is not null
              on conflict (collection, entry) do update set value = excluded.value
          returning collection, xmax = 0 as is_new
        ), removed as (
          delete from mesh_entry m using written e where e.value is null and m.collection = any (array[e.id]) and m.entry = e.entry
          returning m.collection
        ), sized as materialized (
          select t.*, t.size + coalesce(c.change, 0) as new_size from touched t left join (
                select collection, sum(change)::bigint as change
                from (select collection, 1 as change from put where is_new union all select collection, -1 from removed) changes
                group by collection) c on c.collection = t.id
        ), resized as (
          insert into mesh_collection select service, key, name, id, new_size from sized where new_size > 0
              on conflict (service, key, name) do update set id = excluded.id, size = excluded.size
        ), emptied as (
          delete from mesh_collection c using sized t
           where t.new_size = 0 and c.service = any (array[t.service]) and c.key = t.key and c.name = t.name
        ), untouched as (
          delete from mesh_collection c using won w
           where w.n = any (${first + 7}) and c.service = any (array[w.service]) and c.key = w.key
             and not exists (select from touched t where t.service = w.service and t.key = w.key and t.name = c.name)
          returning c.id
        ), cleared as (
          insert into mesh_cleared select cleared_id from touched where cleared_id is not null union all select id from untouched
        )
        """;

    /// <summary>Adds the parameters for the keys of a group. A key without changes has null.</summary>
    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<CollectionWrites?> keys)
    {
        var touched = CommitArrays.Flatten(keys, key => key?.Collections ?? []);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, touched, one => one.Place);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, touched, one => one.Item.Name);
        CommitArrays.Add(parameters, NpgsqlDbType.Boolean, touched, one => one.Item.IsCleared || keys[(int)one.Place - 1]!.ClearsAll);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, touched, _ => Guid.CreateVersion7()); // keeps the entries of new collections on few pages

        var entries = CommitArrays.Flatten(touched, one => one.Item.Entries);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, entries, one => one.Place);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, entries, one => one.Item.Key);
        CommitArrays.Add(parameters, NpgsqlDbType.Json, entries, one => one.Item.Value);

        var cleared = CommitArrays.Flatten<CollectionWrites?, bool>(keys, key => key is { ClearsAll: true } ? [true] : []);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, cleared, one => one.Place);
    }
}
