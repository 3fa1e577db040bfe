using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about indexes: 2520 to 2539 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class QueryLog
{
    [LoggerMessage(2520, LogLevel.Information, "Building the index on '{Member}' of '{Service}'. Queries that need it are refused until it is complete")]
    public static partial void IndexBuildStarted(this ILogger log, string member, string service);

    [LoggerMessage(2521, LogLevel.Information, "Index built: all keys of '{Service}' have been scanned for '{Member}'")]
    public static partial void IndexScanned(this ILogger log, string service, string member);

    [LoggerMessage(
        2522,
        LogLevel.Error,
        "Failed to index key '{Key}' of '{Service}', so queries that need '{Member}' are refused. Deploy a version that can read the "
        + "key's state, or correct the state with \"pbm state import\" or \"pbm state drop\". Cause: {Why}")]
    public static partial void KeyNotIndexed(this ILogger log, string key, string service, string member, string why);

    [LoggerMessage(2523, LogLevel.Error, "A query of '{Service}' failed with an exception")]
    public static partial void QueryFailed(this ILogger log, Exception exception, string service);

    [LoggerMessage(
        2524,
        LogLevel.Warning,
        "Index outdated: the index on '{Member}' of '{Service}' does not match the state of key '{Key}', because the enum or its JSON form "
        + "has changed. Mesh builds a new index, and refuses queries that need it until it is complete")]
    public static partial void IndexOutdated(this ILogger log, string member, string service, string key);
}
