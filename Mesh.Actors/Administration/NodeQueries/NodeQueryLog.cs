using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log events about queries to other nodes.</summary>
internal static partial class NodeQueryLog
{
    [LoggerMessage(
        1812,
        LogLevel.Error,
        "Failed to answer the status query '{Kind}' from another node. The pbm or dashboard output on that node is incomplete. "
        + "Report this error with the exception.")]
    public static partial void InquiryFailed(this ILogger log, Exception fault, string kind);
}
