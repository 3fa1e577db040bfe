using Mesh.Storage;
using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about topics: 2330 to 2339 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TopicLog
{
    [LoggerMessage(
        2330,
        LogLevel.Warning,
        "Events are not stored, because this node has no store. Undelivered events are lost when a node stops. Subscriptions made with "
        + "Subscribe can also be lost when nodes join or leave. If events must not be lost, set " + StoreSettings.Postgres)]
    public static partial void EventsInMemory(this ILogger log);

    [LoggerMessage(
        2331,
        LogLevel.Error,
        "Event dropped (failed attempts: {Tries}): {Method} of '{Service}' will not receive it for key '{Key}'. Fix the cause, or "
        + "configure a store to keep failed events. Cause: {Why}")]
    public static partial void EventDropped(this ILogger log, string service, string method, string key, int tries, string why);

    [LoggerMessage(
        2332,
        LogLevel.Warning,
        "Listeners of '{Topic}' are not receiving events, because a topic key does not answer. The listeners resume automatically. Cause: "
        + "{Why}")]
    public static partial void ListenersWait(this ILogger log, string topic, string why);

    [LoggerMessage(
        2333,
        LogLevel.Warning,
        "Listener disconnected: a listener of '{Topic}' reads events more slowly than they are published. Do less work for each event, or "
        + "handle the events in a service method with [On]")]
    public static partial void ListenerCutOff(this ILogger log, string topic);

    [LoggerMessage(
        2335,
        LogLevel.Warning,
        "Event delivery failed: {Method} of '{Service}' failed for key '{Key}', and is retried in {Pause}. Later events for the key wait. "
        + "If the failure persists, fix the cause: {Why}")]
    public static partial void EventFailed(this ILogger log, string service, string method, string key, TimeSpan pause, string why);

    [LoggerMessage(
        2336,
        LogLevel.Warning,
        "Subscription to \"*\" is not a wildcard: '{Service}' gets only those events of '{Topic}' that are published under the key \"*\". "
        + "To get the events of all keys, name the key that receives them in the method's attribute: [On<T>(AllKeysTo = \"total\")]")]
    public static partial void WildcardSubscribed(this ILogger log, string topic, string service);

    [LoggerMessage(
        2337,
        LogLevel.Warning,
        "Published events have no subscriber: they wait in the store until a node has a service with an [On<T>] method or with IEvents. "
        + "Add the subscriber. If only listeners need the events, use AddTransientTopic and IMesh.PublishAsync")]
    public static partial void TopicsNotOffered(this ILogger log);
}
