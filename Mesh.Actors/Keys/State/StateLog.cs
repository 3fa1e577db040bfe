using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about stored state: 2300 to 2329 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class StateLog
{
    [LoggerMessage(2300, LogLevel.Information, "State store opened: the state of typed services is in {Store}")]
    public static partial void StoreOpened(this ILogger log, string store);

    [LoggerMessage(
        2301,
        LogLevel.Warning,
        "Waiting for the state store. The node is not ready until the store accepts writes, and keeps retrying. Cause: {Why}")]
    public static partial void StoreAwaited(this ILogger log, string why);

    [LoggerMessage(
        2302,
        LogLevel.Warning,
        "Failed to load or store the state of '{Service}'. Requests that need the store are delayed or rejected. A timeout can come "
        + "from the database, the network, or a node that lacks processor time (event 1410). Cause: {Why}")]
    public static partial void StoreNotReached(this ILogger log, string service, string why);

    [LoggerMessage(
        2303,
        LogLevel.Warning,
        "Commit discarded: another node has claimed a key of '{Service}', so the key is reloaded. No committed data is lost. This is "
        + "normal while keys move. If it persists, check whether two clusters share one database")]
    public static partial void ClaimLost(this ILogger log, string service);

    [LoggerMessage(
        2304,
        LogLevel.Error,
        "State store is not shared: '{Service}' is also offered by {Node}, which does not use this node's SQLite file. Requests that must "
        + "load a key are rejected. Give all nodes on one machine the same mesh.state.directory, or set mesh.state.postgres on all nodes")]
    public static partial void StoreNotShared(this ILogger log, string service, string node);

    [LoggerMessage(
        2305,
        LogLevel.Warning,
        "Commit outcome unknown: the store did not confirm a change to a key of '{Service}', so the key is reloaded. If this persists, "
        + "check the connection to the database, and its synchronous standbys if it has any")]
    public static partial void CommitInDoubt(this ILogger log, string service);

    [LoggerMessage(
        2306,
        LogLevel.Warning,
        "Message delivery failed: {Method} of '{Service}' failed for key '{Key}', and is retried in {Pause}. If the failure persists, fix "
        + "the cause: {Why}")]
    public static partial void MessageFailed(
        this ILogger log, Exception? exception, string service, string method, string key, TimeSpan pause, string why);

    [LoggerMessage(
        2307,
        LogLevel.Error,
        "Message parked (dead letter): message {Number} for {Method} of '{Service}' to key '{Key}' failed in attempt {Tries}, and will "
        + "not be retried automatically. Fix the cause, and then use \"pbm state retry\" or \"pbm state drop\". Cause: {Why}")]
    public static partial void MessageParked(
        this ILogger log, Exception? exception, string service, string method, string key, long number, int tries, string why);

    [LoggerMessage(
        2308,
        LogLevel.Warning,
        "Reminder failed: {Method} of '{Service}' failed for key '{Key}' (reminder '{Reminder}'), and is retried in {Pause}. If the "
        + "failure persists, fix the cause: {Why}")]
    public static partial void ReminderFailed(
        this ILogger log, Exception? exception, string service, string method, string key, string reminder, TimeSpan pause, string why);

    [LoggerMessage(
        2309,
        LogLevel.Information,
        "Reminders or messages of '{Service}' are overdue, so this node takes over the search for due work. A backlog, a hung key, or "
        + "a node that has lost its connection to the store can cause this")]
    public static partial void SweepsInstead(this ILogger log, string service);

    [LoggerMessage(
        2312,
        LogLevel.Error,
        "Failed to load key '{Key}' of '{Service}', so its requests fail, and its messages and reminders do not run. Deploy the version "
        + "that wrote the data, or correct the data with \"pbm state export\" and \"pbm state import\". Cause: {Why}")]
    public static partial void KeyUnreadable(this ILogger log, string service, string key, string why);

    [LoggerMessage(
        2313,
        LogLevel.Warning,
        "Messages to key '{Key}' of '{Service}' are delayed, because their methods send messages to a full mailbox. Check why the "
        + "receiving key is slow or failing. Cause: {Why}")]
    public static partial void MessagesHeldUp(this ILogger log, string service, string key, string why);

    [LoggerMessage(
        2314,
        LogLevel.Warning,
        "Stored state of '{Service}' is incompatible with this version. Calls that read the key's state are refused, and the state is "
        + "kept. {Why}")]
    public static partial void StateUnreadable(this ILogger log, string service, string why);

    [LoggerMessage(
        2320,
        LogLevel.Warning,
        "Reminders and retries of failed messages are suspended, because mesh.state.hold-reminders is on. To resume them, restart the "
        + "nodes without that setting")]
    public static partial void RemindersHeld(this ILogger log);

    [LoggerMessage(
        2321,
        LogLevel.Warning,
        "This node has lost the state store, and accepts no requests. Fix the cause, and check the node's connection string. "
        + "Cause: {Why}")]
    public static partial void StoreLostAlone(this ILogger log, string why);

    [LoggerMessage(
        2322,
        LogLevel.Error,
        "The state store does not accept writes, so requests that change state fail. Check the database. Cause: {Why}")]
    public static partial void StoreTakesNoWrites(this ILogger log, string why);

    [LoggerMessage(2323, LogLevel.Information, "The state store accepts writes again. No action is needed")]
    public static partial void StoreTakesWritesAgain(this ILogger log);
}
