namespace Mesh.Storage.Queries;

/// <summary>The statement of <see cref="IJobTables.SearchRecordsAsync"/>, which both databases accept.</summary>
internal static class JobRecordSql
{
    private const string Order = "order by expires desc, service desc, key desc";

    /// <summary>Returns the statement. Its parameters are the values of a <see cref="JobRecordSearch"/>, in the order of their declaration.</summary>
    /// <param name="first">The number of the first parameter.</param>
    public static string Search(int first)
    {
        var (after, before, serviceBefore, keyBefore) = (Parameter(0), Parameter(1), Parameter(2), Parameter(3));
        var (limit, scanLimit, service, method, state) = (Parameter(4), Parameter(5), Parameter(6), Parameter(7), Parameter(8));

        // The index has only the expiry, and the sessions of PostgreSQL have no incremental sort. This bound limits the rows to sort.
        var earliest = $"select expires from mesh_job_end where expires > {after} and expires < {before} order by expires desc limit 1 offset {scanLimit}";

        // The inner limit applies before the filter, so a filter that matches nothing does not read the whole table.
        return $"""
            select {JobSql.RecordColumns}, service, key, place
              from (select *, row_number() over ({Order}) as place
                      from (select * from mesh_job_end
                             where expires between coalesce(({earliest}), {after}) and {before} and expires <> {after}
                               and (expires < {before} or (service, key) < ({serviceBefore}, {keyBefore}))
                             {Order} limit {scanLimit}) as scanned) as numbered
             where place = {scanLimit} or ({service} in ('', service) and lower({method}) in ('', lower(method)) and {state} in ('', state))
             {Order} limit {limit}
            """;

        string Parameter(int index) => $"${first + index}";
    }
}
