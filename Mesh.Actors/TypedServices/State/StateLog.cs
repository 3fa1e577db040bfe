using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>Log events about stored state: 2300 to 2329 of <c>docs/logs.md</c>.</summary>
internal static partial class StateLog
{
    [LoggerMessage(2300, LogLevel.Information, "The state of typed services is in {Store}")]
    public static partial void StoreOpened(this ILogger log, string store);

    [LoggerMessage(2301, LogLevel.Warning, "The start waits for the store of typed services: {Why}")]
    public static partial void StoreAwaited(this ILogger log, string why);

    [LoggerMessage(2302, LogLevel.Warning, "'{Service}' can't load or store the state of its keys: {Why}")]
    public static partial void StoreNotReached(this ILogger log, string service, string why);

    [LoggerMessage(2303, LogLevel.Warning, "A key of '{Service}' was claimed by somebody else, and is loaded again; nothing is lost")]
    public static partial void ClaimLost(this ILogger log, string service);

    [LoggerMessage(2304, LogLevel.Error, "'{Service}' is also offered by {Node}, which does not have this node's SQLite file. "
        + "Keys are refused: give the nodes of a machine one mesh.state.directory, or set mesh.state.postgres on all nodes")]
    public static partial void StoreNotShared(this ILogger log, string service, string node);

    [LoggerMessage(2305, LogLevel.Warning, "The connection was lost while a key of '{Service}' was stored; the key is loaded again")]
    public static partial void CommitInDoubt(this ILogger log, string service);

    [LoggerMessage(
        2306, LogLevel.Warning, "A message for {Method} of '{Service}' failed for key '{Key}', and is tried again in {Pause}: {Why}")]
    public static partial void MessageFailed(
        this ILogger log, Exception? exception, string service, string method, string key, TimeSpan pause, string why);

    [LoggerMessage(2307, LogLevel.Error, "Message {Number} for {Method} of '{Service}' to '{Key}' is parked after {Tries} tries: {Why}")]
    public static partial void MessageParked(
        this ILogger log, Exception? exception, string service, string method, string key, long number, int tries, string why);

    [LoggerMessage(
        2308,
        LogLevel.Warning,
        "A reminder for {Method} of '{Service}' failed for key '{Key}' (reminder '{Reminder}'), and is tried again in {Pause}: {Why}")]
    public static partial void ReminderFailed(
        this ILogger log, Exception? exception, string service, string method, string key, string reminder, TimeSpan pause, string why);

    [LoggerMessage(
        2309,
        LogLevel.Information,
        "Reminders or messages of '{Service}' were left lying: this node wakes their keys in place of the first one")]
    public static partial void SweepsInstead(this ILogger log, string service);

    [LoggerMessage(
        2310,
        LogLevel.Warning,
        "State is in memory, and lost with its node: {Why}. Set mesh.state.postgres, or mesh.state.store = memory if it may be lost")]
    public static partial void StateInMemory(this ILogger log, string why);

    [LoggerMessage(
        2311, LogLevel.Warning, "'{Service}' is also offered by {Node}, which keeps state in memory: keys that move there begin empty")]
    public static partial void StateKeptElsewhere(this ILogger log, string service, string node);

    [LoggerMessage(
        2312, LogLevel.Error, "Key '{Key}' of '{Service}' can't be loaded, so that neither its messages nor its reminders run: {Why}")]
    public static partial void KeyUnreadable(this ILogger log, string service, string key, string why);

    [LoggerMessage(2313, LogLevel.Warning, "Messages to key '{Key}' of '{Service}' wait, since their methods send others: {Why}")]
    public static partial void MessagesHeldUp(this ILogger log, string service, string key, string why);

    [LoggerMessage(2314, LogLevel.Warning, "A key of '{Service}' has state that this version can't read: {Why}")]
    public static partial void StateUnreadable(this ILogger log, string service, string why);

    [LoggerMessage(
        2320, LogLevel.Warning, "Reminders and messages that have failed wait until nodes start without mesh.state.hold-reminders")]
    public static partial void RemindersHeld(this ILogger log);

    [LoggerMessage(2321, LogLevel.Warning, "Stored keys can't be served here: {Why}")]
    public static partial void StoreLostAlone(this ILogger log, string why);

    [LoggerMessage(2322, LogLevel.Error, "The store of typed services takes no writes: {Why}")]
    public static partial void StoreTakesNoWrites(this ILogger log, string why);

    [LoggerMessage(2323, LogLevel.Information, "The store of typed services takes writes again")]
    public static partial void StoreTakesWritesAgain(this ILogger log);
}
