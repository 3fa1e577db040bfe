using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log messages about draining this node: events 1010 to 1019 of <c>docs/logs.md</c>.</summary>
internal static partial class DrainLog
{
    [LoggerMessage(
        1010, LogLevel.Information, "Draining, {Why}: this node takes no new work, and leaves after {Timeout} at most; under way: {Left}")]
    public static partial void DrainBegun(this ILogger log, string why, TimeSpan timeout, string left);

    [LoggerMessage(
        1011, LogLevel.Information, "Drained in {Seconds:0.0} s: this node leaves the cluster, and its keys go to their next nodes")]
    public static partial void DrainEnded(this ILogger log, double seconds);

    [LoggerMessage(1012, LogLevel.Warning, "Drained for {Timeout}, and cancels what still runs: {Left}")]
    public static partial void DrainCutShort(this ILogger log, TimeSpan timeout, string left);

    [LoggerMessage(1013, LogLevel.Error, "The drain failed; this node leaves all the same")]
    public static partial void DrainFailed(this ILogger log, Exception fault);
}
