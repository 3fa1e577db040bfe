using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about delayed messages: 2890 to 2899 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DelayLog
{
    [LoggerMessage(
        2890, LogLevel.Warning,
        "Delayed message is held back: {Method} of {Service}/{Key} is due, but the check of a sender who cancels or replaces it has failed. "
        + "If this continues, correct the send filter or the authorization handler, or delete that cancellation.")]
    public static partial void DelayedMessageHeld(this ILogger log, string method, string service, string key);
}
