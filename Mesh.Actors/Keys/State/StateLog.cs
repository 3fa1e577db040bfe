using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the state of keys.</summary>
internal static partial class StateLog
{
    [LoggerMessage(
        2314,
        LogLevel.Warning,
        "Stored state of '{Service}' is incompatible with this version. Calls that read the key's state are refused, and the state is "
        + "kept. {Why}")]
    public static partial void StateUnreadable(this ILogger log, string service, string why);

    [LoggerMessage(
        2362,
        LogLevel.Warning,
        "State is approaching its size limit: key '{Key}' of '{Service}' has {Bytes} bytes of state and reminders, and changes beyond "
        + "{MaxBytes} bytes are refused. Remove old data, or move lists that keep growing to an IStateMap")]
    public static partial void StateLarge(this ILogger log, string key, string service, int bytes, int maxBytes);

    [LoggerMessage(2363, LogLevel.Error, "The store refused a change to key '{Key}' of '{Service}': {Why}")]
    public static partial void StateRefused(this ILogger log, string key, string service, string why);
}
