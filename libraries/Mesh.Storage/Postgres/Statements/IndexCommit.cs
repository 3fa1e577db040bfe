using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of the commit statement that stores index values.</summary>
internal static class IndexCommit
{
    /// <summary>The setting in which a commit lists the ids of the indexes that it maintains.</summary>
    public const string MaintainedSetting = "mesh.maintained_indexes";

    /// <summary>The statement's last query must use this, or PostgreSQL would not evaluate it.</summary>
    public const string Declared = "(select setting from declared) is not null";

    /// <summary>
    /// Returns the SQL, which follows the query <c>won</c>. It tells the trigger which indexes it maintains. The trigger adds the keys to
    /// the backlog of every other index, including one that is too new for this statement's snapshot.
    /// </summary>
    /// <param name="first">The number of its first parameter.</param>
    public static string GetSql(int first) => $$"""
        , known as materialized (
          select (select id from mesh_index where service = k.service and member = k.member and encoding = k.encoding and not dropped), k.*
            from unnest(${{first}}, ${{first + 1}}, ${{first + 2}}, ${{first + 3}}) with ordinality as k(service, member, encoding, is_in_all, place)
        ), indexed as (
          insert into mesh_index_entry as e select w.key, k.id, v.value
            from unnest(${{first + 4}}, ${{first + 5}}, ${{first + 6}}) as v(n, place, value) join won w on w.n = v.n join known k on k.place = v.place
           where k.id is not null
             and (v.value <> '' or (select true from mesh_index_entry where key = w.key and index_id = k.id))
              on conflict (key, index_id) do update set value = excluded.value where e.value <> excluded.value
        ), declared as (
          select set_config(
            '{{MaintainedSetting}}', array(select id from known where is_in_all and id is not null)::text, true) as setting
        )
        """;

    /// <summary>Adds the parameters for a group. Nodes with different indexes can share a group if they share a process.</summary>
    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits)
    {
        var values = CommitArrays.Flatten(commits, commit => commit.IndexValues);
        var indexes = values.CountBy(GetIndex).ToList();
        CommitArrays.Add(parameters, NpgsqlDbType.Text, indexes, index => index.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, indexes, index => index.Key.Definition.Member);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, indexes, index => index.Key.Definition.Encoding);
        CommitArrays.Add(parameters, NpgsqlDbType.Boolean, indexes, index =>
            index.Value == commits.Count(commit => commit.Before.Key.Service == index.Key.Service && commit.State is not null));

        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, values, one => one.Place);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, values, one => indexes.FindIndex(index => index.Key == GetIndex(one)) + 1L);
        CommitArrays.Add(parameters, NpgsqlDbType.Bytea, values, one => one.Item.Value);

        (string Service, IndexDefinition Definition) GetIndex((long Place, IndexValue Item) value) =>
            (commits[(int)value.Place - 1].Before.Key.Service, value.Item.Index);
    }
}
