using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about timers, live objects and keys that are kept active: 2500 to 2519 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class LiveLog
{
    [LoggerMessage(2500, LogLevel.Warning, "Timer tick failed: '{Timer}' of key '{Key}' of '{Service}'. The tick is not repeated. Cause: {Why}")]
    public static partial void TickFailed(this ILogger log, string timer, string key, string service, string why);

    [LoggerMessage(2501, LogLevel.Warning, "Failed to dispose of the live object {Type} of key '{Key}' of '{Service}'")]
    public static partial void LiveObjectDisposalFailed(this ILogger log, Exception exception, string type, string key, string service);

    [LoggerMessage(
        2502, LogLevel.Warning, "Failed to activate key '{Key}' of '{Service}', which is kept active. The activation is retried. Cause: {Why}")]
    public static partial void KeptKeyNotActivated(this ILogger log, string key, string service, string why);

    [LoggerMessage(2503, LogLevel.Warning, "The deactivation hook of key '{Key}' of '{Service}' could not run or store its changes: {Why}")]
    public static partial void DeactivationNotStored(this ILogger log, string key, string service, string why);
}
