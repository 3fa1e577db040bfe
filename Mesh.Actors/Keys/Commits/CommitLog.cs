using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the commits of keys.</summary>
internal static partial class CommitLog
{
    [LoggerMessage(
        2313,
        LogLevel.Warning,
        "Messages to key '{Key}' of '{Service}' are delayed, because their methods send messages to a full mailbox. Check why the "
        + "receiving key is slow or failing. Cause: {Why}")]
    public static partial void MessagesHeldUp(this ILogger log, string service, string key, string why);

    [LoggerMessage(2384, LogLevel.Debug, "Key expired: '{Key}' of '{Service}' is deleted, because it has not changed for {ExpireAfter}")]
    public static partial void KeyExpired(this ILogger log, string service, string key, TimeSpan expireAfter);
}
