using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about pauses and changed limits: 2850 to 2869 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class PauseLog
{
    [LoggerMessage(2850, LogLevel.Warning, "Background work is paused: {Target}, until {End}, by {By}. Reason: {Reason}")]
    public static partial void WorkPaused(this ILogger log, PauseTarget target, string end, string by, string reason);

    [LoggerMessage(2851, LogLevel.Information, "Background work continues: the pause of {Target} has ended")]
    public static partial void WorkResumed(this ILogger log, PauseTarget target);

    [LoggerMessage(2852, LogLevel.Warning, "A limit is changed: '{Limit}' allows {Size}, by {By}. Reason: {Reason}")]
    public static partial void LimitChanged(this ILogger log, string limit, string size, string by, string reason);

    [LoggerMessage(2853, LogLevel.Information, "A limit is reset: '{Limit}' has the settings of AddLimit again")]
    public static partial void LimitReset(this ILogger log, string limit);

    [LoggerMessage(2854, LogLevel.Information, "A pause or a change was removed: {By} has {Action} {Target}")]
    public static partial void PauseRemoved(this ILogger log, string by, string action, PauseTarget target);

    [LoggerMessage(2855, LogLevel.Error, "{Problem}")]
    public static partial void PauseIgnored(this ILogger log, string problem);

    [LoggerMessage(2856, LogLevel.Error, "Cannot read the pauses: {Cause}. This node keeps the pauses that it knows")]
    public static partial void PausesUnreadable(this ILogger log, string cause);
}
