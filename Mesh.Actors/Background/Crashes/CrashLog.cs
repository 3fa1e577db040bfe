using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about work that may have crashed its process.</summary>
internal static partial class CrashLog
{
    [LoggerMessage(
        2385,
        LogLevel.Warning,
        "Crash suspects found: messages or reminders were started without a recorded outcome. Their process may have ended, or their node "
        + "may have lost their key or the store. They run a few at a time at first, in case one of them crashes processes. The metric "
        + "mesh_state_suspects counts their keys. If a process has ended, find out why")]
    public static partial void SuspectsFound(this ILogger log);

    [LoggerMessage(2386, LogLevel.Information, "Crash suspects cleared: all messages and reminders ({Count}) ran without a crash")]
    public static partial void SuspectsCleared(this ILogger log, long count);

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
}
