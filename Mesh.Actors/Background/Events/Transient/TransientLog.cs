using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about transient topics: 2730 to 2749 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TransientLog
{
    [LoggerMessage(
        2730,
        LogLevel.Warning,
        "Transient events dropped: listeners of '{Topic}' may have missed events of this node. If this continues while all nodes are "
        + "healthy, publish fewer events or add nodes. Cause: {Why}")]
    public static partial void TransientEventsDropped(this ILogger log, string topic, string why);

    [LoggerMessage(
        2731,
        LogLevel.Warning,
        "Transient topic has a subscriber: a service on {Node} subscribes to '{Topic}', but receives none of the events that this node "
        + "publishes. Remove the method with [On], or remove AddTransientTopic")]
    public static partial void TransientTopicHasSubscriber(this ILogger log, string topic, string node);

    [LoggerMessage(
        2732,
        LogLevel.Warning,
        "Transient topic has stored events: a node has published to '{Topic}' without declaring the topic transient. Listeners do not "
        + "receive those events. Call AddTransientTopic on every node that publishes the topic")]
    public static partial void TransientTopicHasStoredEvents(this ILogger log, string topic);
}
