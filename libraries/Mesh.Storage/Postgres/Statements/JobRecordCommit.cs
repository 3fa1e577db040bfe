using Mesh.Storage.Queries;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of a statement that stores each <see cref="JobRecord"/>.</summary>
internal static class JobRecordCommit
{
    public const int ParameterCount = 9;

    /// <param name="first">The number of the first parameter of <see cref="AddParameters"/>.</param>
    /// <param name="condition">Selects the positions <c>e.n</c> whose records are stored.</param>
    public static string GetSql(int first, string condition) => $"""
        , recorded as (
          insert into mesh_job_end (service, key, {JobSql.RecordColumns})
          select service, key, {JobSql.RecordColumns}
            from unnest({PostgresRows.ListParameters(first, ParameterCount)}) with ordinality as e(service, key, {JobSql.RecordColumns}, n)
           where state is not null and {condition}
          {JobSql.ReplaceRecord}
        )
        """;

    /// <summary>Adds one element for each member of a group, also for a member that has no record.</summary>
    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<(DurableKey Key, JobRecord? Record)> ends)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end.Key.Key);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end.Record?.Method);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end.Record?.State);
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, ends, end => end.Record?.Attempts);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end.Record?.Enqueued?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end.Record?.Started?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end.Record?.Ended.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end.Record?.Expires.UtcDateTime);
    }
}
