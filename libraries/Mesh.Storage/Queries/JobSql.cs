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
    /// The condition that the row <c>m</c> is a free job, apart from its time. The order leaves each search only its own index, and a
    /// scalar subquery cannot become a join.
    /// </summary>
    public const string IsFree = $"""
        tries >= 0 and {JobRows.IsForWorkersSql}
        and (select o.seq from mesh_message o where o.service = m.service and o.key between m.key and m.key and not o.parked
                and o.seq <> m.seq order by o.key, o.seq limit 1) is null
        and (select o.seq from mesh_message o where o.service = m.service and o.key = m.key and o.parked and o.seq <> m.seq limit 1) is null
        """;

    /// <summary>Selects all rows of a key. Ready and postponed rows have separate indexes.</summary>
    /// <remarks>The condition of the caller must not reach these searches, or the planner could choose the index of all ready jobs.</remarks>
    public static string RowsOfKey(string service, string key) => $"""
        (select seq, method, tries, id, service, key, due, parked from mesh_message where service = {service} and key = {key} and not parked
         union all
         select seq, method, tries, id, service, key, due, parked from mesh_message where service = {service} and key = {key} and parked
         limit 2147483647)
        """;

    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public static string List(string service, string key, string emptyBody) => $"""
        select seq, method, {emptyBody}, cast(tries as integer), id, service, key, due, parked from {RowsOfKey(service, key)} as m
         where {JobRows.IsForWorkersSql} or method = '{JobRows.CancelMethod}' order by seq
        """;

    /// <summary>Selects the last keys of each index for <see cref="IJobTables.ListRunKeysAsync"/>.</summary>
    /// <remarks>A due time begins with a digit, and the colon follows the digits.</remarks>
    public static string ListRunKeys(string service, string prefix, string limit, string isRunKey, bool hasRecords)
    {
        List<string> sources = ["mesh_message where not parked and", "mesh_message where parked and", "mesh_state where state is not null and"];
        if (hasRecords)
        {
            sources.Add("mesh_job_end where");
        }

        return string.Join(" union all ", sources.Select(source => $"""
            select key from (
              select distinct key from {source} service = {service} and key >= ({prefix} || '0') and key < ({prefix} || ':') and ({isRunKey})
               order by key desc limit {limit}) as runs
            """));
    }

    /// <summary>The condition of <see cref="IJobTables.FindKeysWithDueJobsAsync"/>. The inner limit keeps a full mailbox cheap.</summary>
    public static string HasDueJob(string service, string key, string now) => $"""
        (select 1 from (select * from {RowsOfKey(service, key)} as m limit {IJobTables.CheckedRows}) as few
          where (not parked or due <= {now}) and ({JobRows.IsForWorkersSql} or method = '{JobRows.CancelMethod}') limit 1) is not null
        """;

    /// <summary>The condition of <see cref="IJobTables.FindWorkerKeysAsync"/>. A reminder from release 1.7 needs the key's owner.</summary>
    public static string IsWorkerKey(string service, string key, string leasesAfter) => $"""
        ((select 1 from mesh_message
           where service = {service} and key = {key} and parked and case when tries < 0 then due > {leasesAfter} and {JobRows.IsForWorkersSql} end
           limit 1) is not null
         or ((select count(*) = 1 and count(case when tries >= 0 and {JobRows.IsForWorkersSql} then 1 end) = 1
                from (select * from {RowsOfKey(service, key)} as m limit 2) as few)
             and (select wake from mesh_state where service = {service} and key = {key}) is null))
        """;
}
