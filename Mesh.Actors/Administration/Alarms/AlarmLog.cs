using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log messages about what is still wrong: events 2400 to 2499 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class AlarmLog
{
    [LoggerMessage(2400, LogLevel.Warning, "Alarm still active since {Since}: {Alarm}")]
    public static partial void AlarmLasts(this ILogger log, string since, string alarm);
}
