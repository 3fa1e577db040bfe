namespace Mesh.Storage.Queries;

/// <summary>Tells apart the rows that are due later: scheduled jobs, leased jobs and retries. The SQL suits both databases.</summary>
internal static class PostponedRows
{
    /// <summary>The index of the parked messages. Without it, their searches also pass the index entry of each scheduled job.</summary>
    public const string FailedIndex = "mesh_message_failed";

    public const string FailedColumns = "(service, key) where parked and due is null";

    public const string IsDeferredSql = $"method = '{JobRows.DeferredMethod}'";

    public const string IsLeasedSql = $"(tries < 0 and {JobRows.IsForWorkersSql})";

    /// <summary>Includes the jobs that have asked for a later try, which uses no attempt. Only their arguments show the difference.</summary>
    public const string IsUntriedSql = $"(tries = 0 and {IsDeferredSql})";

    /// <summary>A count reads the arguments of this many rows, which are due first. Further untried jobs count as scheduled.</summary>
    public const int MaxInspected = 10_000;

    private const string HasErrorSql = """substr(cast(body as text), 1, 10) = '{"$error":'""";

    /// <summary>Returns whether a job waits for its first attempt, given that its row is due later.</summary>
    public static bool IsScheduled(StoredMessage row) =>
        row is { Method: JobRows.DeferredMethod, Tries: 0 } && !row.Body.AsSpan().StartsWith("{\"$error\":"u8);

    /// <summary>Returns an expression for the number of untried jobs that have asked for a later try. Each argument is SQL.</summary>
    public static string CountRetryLater(string service, string now, string limit) => $"""
        (select count(case when not {IsUntriedSql} then null when {HasErrorSql} then 1 end)
           from (select method, tries, body from mesh_message where service = {service} and due > {now} order by due, key limit {limit}) as few)
        """;
}
