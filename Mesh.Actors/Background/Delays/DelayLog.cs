using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about delayed messages: 2890 to 2899 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DelayLog
{
    [LoggerMessage(
        2890, LogLevel.Warning,
        "Delayed message is held back: {Method} of {Service}/{Key} is due, but message number {Number}, which cancels or replaces it, has "
        + "not run yet. If this continues, retry or delete that message, or the failed message that blocks the mailbox.")]
    public static partial void DelayedMessageHeld(this ILogger log, string method, string service, string key, long number);

    [LoggerMessage(
        2891, LogLevel.Debug, "Nothing to cancel: {Service}/{Key} has no delayed message '{Name}'. It may have become due before.")]
    public static partial void NothingToCancel(this ILogger log, string service, string key, string? name);
}
