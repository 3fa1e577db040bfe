using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log messages about draining this node: events 1010 to 1019 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DrainLog
{
    [LoggerMessage(
        1010,
        LogLevel.Information,
        "Draining before shutdown ({Why}). This node stops accepting new work, and leaves the cluster within {Timeout}. "
        + "In progress: {Left}.")]
    public static partial void DrainBegun(this ILogger log, string why, TimeSpan timeout, string left);

    [LoggerMessage(
        1011,
        LogLevel.Information,
        "Drain completed in {Seconds:0.0} s. This node leaves the cluster, and its keys move to other nodes. No action is needed.")]
    public static partial void DrainEnded(this ILogger log, double seconds);

    [LoggerMessage(
        1012,
        LogLevel.Warning,
        "Drain timed out after {Timeout}. This node cancels the work that is still running: {Left}. "
        + "Make those services observe their cancellation tokens, or increase mesh.drain.timeout.")]
    public static partial void DrainCutShort(this ILogger log, TimeSpan timeout, string left);

    [LoggerMessage(
        1013,
        LogLevel.Error,
        "Drain failed with an unexpected exception. This node leaves the cluster anyway. "
        + "Report this as a bug in Mesh, and include the exception.")]
    public static partial void DrainFailed(this ILogger log, Exception fault);
}
