using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about filters and authorization: 2600 to 2619 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class FilterLog
{
    [LoggerMessage(
        2600,
        LogLevel.Error,
        "Forbidden message parked: message {Number} to '{Service}' ({Method}, key '{Key}') is not retried, and does not block later "
        + "messages. Remove it with \"pbm state drop\", or allow it and run \"pbm state retry\". Cause: {Why}")]
    public static partial void MessageForbidden(this ILogger log, long number, string service, string method, string key, string why);
}
