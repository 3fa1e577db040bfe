using Microsoft.Extensions.Logging;

namespace Mesh.Services;

/// <summary>Log events about code that hangs or crashes its process: 2810 to 2829 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ContainmentLog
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
        2813,
        LogLevel.Warning,
        "Crash suspect runs alone: {Suspect} for key '{Key}' of service '{Service}' was running when a process ended, and starts again. "
        + "If this process ends before the next such line, that code is the likely cause.")]
    public static partial void SuspectRunsAlone(this ILogger log, string suspect, string key, string service);

    [LoggerMessage(
        2814,
        LogLevel.Information,
        "Crash suspects wait, because {Why}. One of them may crash this node. Other work continues. If nodes are missing, start them.")]
    public static partial void SuspectsWait(this ILogger log, string why);

    [LoggerMessage(
        2825,
        LogLevel.Warning,
        "Mailbox waits for an abandoned method: no message for key '{Key}' of service '{Service}' runs until {Method} returns, because "
        + "message-order is strict. If the method never returns, restart this node.")]
    public static partial void MailboxAwaitsAbandonedMethod(this ILogger log, string key, string service, string method);
}
