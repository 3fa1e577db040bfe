using Mesh.Storage.Queries;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The part of a statement that applies each <see cref="JobEnd"/>.</summary>
internal static class JobEndCommit
{
    public const int ParameterCount = 11;

    /// <param name="first">The number of the first parameter of <see cref="AddParameters"/>.</param>
    /// <param name="hasRecords">Whether the statement may name the table of the records.</param>
    /// <param name="condition">Selects the ends <c>e</c> that apply.</param>
    public static string GetSql(int first, bool hasRecords, string condition)
    {
        var parameters = string.Join(", ", Enumerable.Range(first, ParameterCount).Select(number => $"${number}"));
        var records = $"""
            , recorded as (
              insert into mesh_job_end (service, key, {JobSql.RecordColumns})
              select service, key, {JobSql.RecordColumns} from ends where state is not null
              {JobSql.ReplaceRecord}
            )
            """;

        // The search for duplicates is JobRows.FindDuplicates.
        return $"""
            , ends as (
              select * from unnest({parameters}) with ordinality as e(service, key, seq, drops_from, {JobSql.RecordColumns}, n) where {condition}
            ), duplicates as (
              delete from mesh_message where seq = any (array(
                select d.seq from ends e, lateral (
                  select *, bool_or(method = '{JobRows.CancelMethod}' and seq > e.seq) over (order by seq) as follows_cancellation
                    from {JobSql.RowsOfKey("e.service", "e.key")} as m where tries <> 100) as d
                 where e.drops_from is not null and d.method = '{JobRows.DeferredMethod}' and not d.follows_cancellation
                   and d.seq >= e.drops_from and d.seq <> e.seq))
            )
            {(hasRecords ? records : "")}
            """;
    }

    /// <summary>Adds one element for each member of a group. The elements of a commit that ends no job are null.</summary>
    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<JobEnd?> ends)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end?.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end?.Key.Key);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, ends, end => end?.Message.Seq);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, ends, end => end?.DuplicatesFrom);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end?.Record?.Method);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, ends, end => end?.Record?.State);
        CommitArrays.Add(parameters, NpgsqlDbType.Integer, ends, end => end?.Record?.Attempts);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end?.Record?.Enqueued?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end?.Record?.Started?.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end?.Record?.Ended.UtcDateTime);
        CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, ends, end => end?.Record?.Expires.UtcDateTime);
    }
}
