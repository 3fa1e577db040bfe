using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log events about methods that hang.</summary>
internal static partial class HangLog
{
    [LoggerMessage(
        2810,
        LogLevel.Error,
        "Method abandoned: {Method} for key '{Key}' of service '{Service}' was still running {AbandonAfter} after its deadline "
        + "(abandon-after). Its changes are discarded, and the key continues without it, except for messages in strict order. Make the method "
        + "observe its cancellation token.")]
    public static partial void MethodAbandoned(this ILogger log, string method, string key, string service, TimeSpan abandonAfter);

    [LoggerMessage(
        2811,
        LogLevel.Error,
        "Too many abandoned methods: {Count} abandoned methods of service '{Service}' are still running, so further hung methods keep "
        + "their keys and background slots. Restart this node, and make the methods observe their cancellation tokens.")]
    public static partial void TooManyAbandoned(this ILogger log, string service, int count);

    [LoggerMessage(
        2812,
        LogLevel.Warning,
        "Hung call: {Method} of service '{Service}' (key '{Key}') is still running after its deadline. Its caller no longer waits. "
        + "Make the method observe its cancellation token.")]
    public static partial void CallHangs(this ILogger log, string method, string service, string? key);

    [LoggerMessage(
        2825,
        LogLevel.Warning,
        "Mailbox waits for an abandoned method: no message for key '{Key}' of service '{Service}' runs until {Method} returns, because "
        + "message-order is strict. If the method never returns, restart this node.")]
    public static partial void MailboxAwaitsAbandonedMethod(this ILogger log, string key, string service, string method);
}
