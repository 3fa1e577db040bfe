using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log messages about snapshots of the cluster: events 2200 to 2299 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ObservationLog
{
    [LoggerMessage(
        2200,
        LogLevel.Error,
        "Failed to build the cluster snapshot. The dashboard and /v1/events show the previous snapshot. "
        + "Report this error with the exception.")]
    public static partial void PictureFailed(this ILogger log, Exception fault);

    [LoggerMessage(
        2201,
        LogLevel.Warning,
        "Failed to fetch history from {Node}. The dashboard shows local data for that node. "
        + "If both nodes run the same version, report this error with the exception.")]
    public static partial void ChronicleNotAsked(this ILogger log, string node, Exception fault);
}
