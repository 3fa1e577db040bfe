namespace Mesh.Storage.Queries;

/// <summary>Parts of the statements of <see cref="IJobTables"/> that both databases accept. Each argument is an SQL expression.</summary>
internal static class JobSql
{
    public const string RecordColumns = "method, state, attempts, enqueued, started, ended, expires";

    public const string ReplaceRecord = """
        on conflict (service, key) do update
           set method = excluded.method, state = excluded.state, attempts = excluded.attempts, enqueued = excluded.enqueued,
               started = excluded.started, ended = excluded.ended, expires = excluded.expires
        """;

    /// <summary>
    /// The condition that the row <c>m</c> is a free job, apart from its time. It selects no index, and a scalar subquery cannot become a
    /// join.
    /// </summary>
    public const string IsFree = $"""
        kind = 'job' and state in ('queued', 'scheduled', 'retrying') and lease_until is null
        and (select 1 from mesh_message o where o.service = m.service and o.key = m.key and {RowSql.IsNew} limit 1) is null
        """;

    /// <summary>A delayed job is due again when its lease is removed. By its number, it would wait behind the whole backlog.</summary>
    public const string DueAfterRescue =
        "case when state = 'new' or scheduled_for is null then due when scheduled_for < lease_until then scheduled_for else lease_until end";

    /// <summary>Selects the last keys of each index for <see cref="IJobTables.ListRunKeysAsync"/>.</summary>
    /// <remarks>A due time begins with a digit, and the colon follows the digits.</remarks>
    public static string ListRunKeys(string service, string prefix, string limit, string isRunKey)
    {
        string[] sources =
        [
            $"mesh_message where {RowSql.IsReady} and", $"mesh_message where {RowSql.IsNew} and", $"mesh_message where {RowSql.IsSetAside} and",
            "mesh_state where state is not null and", "mesh_job_end where",
        ];
        return string.Join(" union all ", sources.Select(source => $"""
            select key from (
              select distinct key from {source} service = {service} and key >= ({prefix} || '0') and key < ({prefix} || ':') and ({isRunKey})
               order by key desc limit {limit}) as runs
            """));
    }
}
