namespace Mesh.Storage;

/// <summary>Recognizes the rows of jobs by their columns, in C# and in SQL that both databases accept. A stored format.</summary>
/// <remarks>An index has the condition <see cref="IsForWorkersSql"/>, so a change of that condition needs a new index.</remarks>
internal static class JobRows
{
    /// <summary>The stored method of a job that is delayed, or whose ID the application has chosen.</summary>
    public const string DeferredMethod = "v2:$defer:7a94f52c1918d3d4";

    /// <summary>The stored method of a job's cancellation.</summary>
    public const string CancelMethod = "v2:$undefer:7a94f52c1918d3d4";

    /// <summary>Precedes the last 32 characters of a key that Mesh has chosen.</summary>
    public const string KeyMark = "mesh-job-";

    /// <inheritdoc cref="IsForWorkers"/>
    public const string IsForWorkersSql =
        $"(method = '{DeferredMethod}' or ({HasGeneratedKeySql} and method not like '%$%' and method not like '{AskPrefix}%'))";

    /// <inheritdoc cref="IsOutsideOrder"/>
    public const string IsOutsideOrderSql =
        $"(method = '{CancelMethod}' or (method = '{DeferredMethod}' and (tries = 0 or not ({HasGeneratedKeySql}))))";

    public const string QueueIndex = "mesh_message_job";

    public const string QueueColumns = $"(service, seq) where not parked and {IsForWorkersSql}";

    private const string AskPrefix = "v2:ask:";
    private const string HasGeneratedKeySql = $"length(key) >= 41 and substr(key, length(key) - 40, 9) = '{KeyMark}'";
    private const int GeneratedKeyLength = 41;

    /// <summary>Returns whether Mesh has chosen a key. A send filter may have put its own prefix in front.</summary>
    public static bool IsGeneratedKey(string key) =>
        key.Length >= GeneratedKeyLength && key.AsSpan(key.Length - GeneratedKeyLength).StartsWith(KeyMark, StringComparison.Ordinal);

    /// <summary>Returns whether a worker can run a row. That includes a plain message to the key of a job.</summary>
    public static bool IsForWorkers(string key, string method) => method == DeferredMethod
        || (IsGeneratedKey(key) && !method.Contains('$', StringComparison.Ordinal) && !method.StartsWith(AskPrefix, StringComparison.Ordinal));

    /// <summary>Whether a postponed row blocks no mailbox: a cancellation, a job with a chosen ID, or a job that waits for its time.</summary>
    public static bool IsOutsideOrder(string key, StoredMessage message) =>
        message.Method == CancelMethod || (message.Method == DeferredMethod && (message.Tries == 0 || !IsGeneratedKey(key)));

    public static bool IsLeased(MessageItem row, DateTimeOffset now) =>
        row.Message.Tries < 0 && row.Due > now && IsForWorkers(row.Key.Key, row.Message.Method);

    /// <summary>Returns the rows that <see cref="JobEnd.DropsDuplicates"/> deletes.</summary>
    public static IEnumerable<MessageItem> FindDuplicates(IReadOnlyList<MessageItem> rows, long number, long from) => rows
        .Where(row => !row.Message.Tried.IsForbidden)
        .TakeWhile(row => row.Message.Seq < number || row.Message.Method != CancelMethod)
        .Where(row => row.Message.Method == DeferredMethod)
        .Where(row => row.Message.Seq >= from && row.Message.Seq != number);

    /// <summary>Truncates a time to the precision that all stores have, so that a later write can compare the time.</summary>
    public static DateTimeOffset ToMilliseconds(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
