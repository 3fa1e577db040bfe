using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of <see cref="PostgresStatements.Commit"/> that stores <see cref="KeyCommit.MoreReplies"/>.</summary>
internal static class MoreRepliesCommit
{
    public const int ParameterCount = 7;

    /// <summary>Returns the condition that none of the further replies of the commit <c>i</c> is stored.</summary>
    /// <param name="first">The number of the first parameter.</param>
    /// <remarks>
    /// The array is computed once for the group. In a <c>case</c>, each subquery searches its index, and never joins whole tables.
    /// </remarks>
    public static string GetCondition(int first) => $"""
        and i.n <> all (array(
               select r.n from {GetRows(first)}
                where case
                      when exists (select from mesh_reply k where k.id = any (array[r.id])) then true
                      when r.has_origin then exists (select from mesh_answer a where a.id = any (array[r.id]))
                      else false end))
        """;

    /// <summary>Returns the inserts for the commits that have succeeded.</summary>
    /// <param name="first">The number of the first parameter.</param>
    public static string GetSql(int first) => $"""
        , more_replies as (
          select * from {GetRows(first)} where r.n = any (array(select n from won))
        ), more_kept as (
          insert into mesh_reply (id, slot, digest, answer)
          select id, 3 + (select period from mesh_schema) % 3, digest, answer from more_replies
        ), more_answered as (
          insert into mesh_answer (id, digest, answer, message, origin)
          select id, digest, answer, message, origin from more_replies where has_origin
              on conflict do nothing
        )
        """;

    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits)
    {
        var replies = CommitArrays.Flatten(commits, commit => commit.MoreReplies);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, replies, one => one.Place);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, replies, one => one.Item.Id);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, replies, one => one.Item.Digest);
        CommitArrays.Add(parameters, NpgsqlDbType.Bytea, replies, one => one.Item.Answer);
        CommitArrays.Add(parameters, NpgsqlDbType.Boolean, replies, one => one.Item.Origin is not null);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, replies, one => one.Item.Origin?.Message);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, replies, one => one.Item.Origin?.Id);
    }

    private static string GetRows(int first) =>
        $"unnest(${first}, ${first + 1}, ${first + 2}, ${first + 3}, ${first + 4}, ${first + 5}, ${first + 6}) "
        + "as r(n, id, digest, answer, has_origin, message, origin)";
}
