using Microsoft.Extensions.Logging;

namespace Mesh.Routing;

/// <summary>Log events about the messages of <see cref="IActors"/> and the replies of routes: 2680 to 2689 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TellLog
{
    [LoggerMessage(
        2680,
        LogLevel.Error,
        "Tell failed after the commit: the receiver of the message {MessageType} from key '{Key}' of service '{Service}' threw an exception. The call "
        + "has taken effect, but this message is lost. Fix the receiver, for example the hash mapping of its router.")]
    public static partial void TellFailed(this ILogger log, string messageType, string key, string service, Exception exception);

    [LoggerMessage(
        2681,
        LogLevel.Warning,
        "Subscribers unknown: the mediator of DistributedPubSub has not learned the subscribers on {Nodes} within ten rounds of gossip. This node "
        + "publishes without them until their gossip arrives. Check the connections, and use the same akka.cluster.pub-sub settings on all nodes.")]
    public static partial void SubscribersUnknown(this ILogger log, string nodes);

    [LoggerMessage(
        2682,
        LogLevel.Error,
        "Tell failed in a route: the receiver of the message {MessageType} from the route to '{Service}' threw an exception. That message is lost, "
        + "and the route continues. Fix the receiver, for example the hash mapping of its router.")]
    public static partial void RouteTellFailed(this ILogger log, string messageType, string service, Exception exception);
}
