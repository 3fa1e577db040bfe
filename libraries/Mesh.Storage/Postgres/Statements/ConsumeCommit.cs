using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The commit statement for keys that only change their rows and consume messages, as most handlers do.</summary>
/// <remarks>
/// PostgreSQL opens every table and index of a statement each time it runs, also for empty arrays. This statement therefore leaves out
/// the replies and the sent messages. Its conditions are those of <see cref="PostgresStatements.Commit"/>.
/// </remarks>
internal static class ConsumeCommit
{
    /// <summary>Returns the statement. Its first eight parameters are those of every commit.</summary>
    /// <param name="hasArrays">False for one key with one message, whose parameters are values.</param>
    /// <param name="result">See <see cref="PostgresStatements.Commit"/>.</param>
    /// <param name="jobRecords">The result of <see cref="JobRecordCommit.GetSql"/>, which needs arrays; empty for none.</param>
    public static string GetSql(bool hasArrays, string result, string jobRecords) => hasArrays
        ? $"""
          with won as (
            update mesh_state s
               set version = s.version + 1, shape = i.shape, state = i.state, reminders = i.reminders, wake = i.wake
              from unnest($1, $2, $3, $4, $5, $6, $7, $8) with ordinality
                   as i(service, key, claim, version, shape, state, reminders, wake, n)
             where s.service = any (array[i.service]) and s.key = i.key and s.claim = i.claim and s.version = i.version
               {GetCondition(first: 9)}
            returning i.n
          )
          {GetDelete(first: 9)}
          {jobRecords}
          select {result} from won
          """
        : $"""
          with won as (
            update mesh_state set version = version + 1, shape = $5, state = $6, reminders = $7, wake = $8
             where service = $1 and key = $2 and claim = $3 and version = $4
               and exists (select from mesh_message m where m.seq = $9 and m.id is not distinct from $10 and m.service = $1 and m.key = $2)
            returning 1::bigint as n
          ), done as (
            delete from mesh_message where seq = $9 and id is not distinct from $10 and exists (select from won)
          )
          select {result} from won
          """;

    /// <summary>Returns the condition that all messages of the commit <c>i</c> are in its key's mailbox.</summary>
    /// <param name="first">The number of the first parameter of <see cref="AddArrays"/>.</param>
    public static string GetCondition(int first) => $"""
        and not exists (
               select from {GetRows(first)}
                where d.n = i.n and not exists (
                      select from mesh_message m where m.seq = any (array[d.seq])
                         and m.id is not distinct from d.id and m.service = i.service and m.key = i.key))
        """;

    /// <summary>Returns the SQL that deletes the messages of the successful commits. It follows the query <c>won</c>.</summary>
    /// <param name="first">The number of the first parameter of <see cref="AddArrays"/>.</param>
    public static string GetDelete(int first) => $"""
        , done as (
          delete from mesh_message m using {GetRows(first)}
           where d.n = any (array(select n from won)) and m.seq = any (array[d.seq]) and m.id is not distinct from d.id
          returning 1
        )
        """;

    public static void AddArrays(NpgsqlParameterCollection parameters, IReadOnlyList<KeyCommit> commits)
    {
        var consumed = CommitArrays.Flatten(commits, commit => commit.Consumed);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, consumed, one => one.Place);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, consumed, one => one.Item.Seq);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, consumed, one => one.Item.Id);
    }

    private static string GetRows(int first) => $"unnest(${first}, ${first + 1}, ${first + 2}) as d(n, seq, id)";
}
