using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>Log events about topics: 2330 to 2339 of <c>docs/logs.md</c>.</summary>
internal static partial class TopicLog
{
    [LoggerMessage(
        2330,
        LogLevel.Warning,
        "There is no store: events on their way are lost when a node ends, and subscriptions by request also when nodes "
        + "join. Set mesh.state.postgres if events must take effect")]
    public static partial void EventsInMemory(this ILogger log);

    [LoggerMessage(2331, LogLevel.Error, "An event for {Method} of '{Service}' to '{Key}' is dropped after {Tries} tries: {Why}")]
    public static partial void EventDropped(this ILogger log, string service, string method, string key, int tries, string why);

    [LoggerMessage(2332, LogLevel.Warning, "Listeners of '{Topic}' wait for their topic: {Why}")]
    public static partial void ListenersWait(this ILogger log, string topic, string why);

    [LoggerMessage(2333, LogLevel.Warning, "A listener of '{Topic}' is cut off: it reads more slowly than events come")]
    public static partial void ListenerCutOff(this ILogger log, string topic);

    [LoggerMessage(
        2334,
        LogLevel.Warning,
        "Events are dropped: '{Service}' has no method for the events of '{Topic}' on any node. If the event type was renamed, restore "
        + "the topic's name with [MeshTopic]")]
    public static partial void EventsNotTaken(this ILogger log, string service, string topic);

    [LoggerMessage(
        2335, LogLevel.Warning, "An event for {Method} of '{Service}' failed for key '{Key}', and is tried again in {Pause}: {Why}")]
    public static partial void EventFailed(this ILogger log, string service, string method, string key, TimeSpan pause, string why);

    [LoggerMessage(
        2336,
        LogLevel.Warning,
        "Subscription to \"*\" is not a wildcard: '{Service}' gets only those events of '{Topic}' that are published under the key \"*\". "
        + "To get the events of all keys, set AllKeysTo in the method's [On] attribute")]
    public static partial void WildcardSubscribed(this ILogger log, string topic, string service);
}
