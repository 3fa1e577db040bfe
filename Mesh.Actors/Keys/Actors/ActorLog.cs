using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the application's actors.</summary>
internal static partial class ActorLog
{
    [LoggerMessage(2373, LogLevel.Warning, "Failed to dispose of the dependencies of a keyed actor of the class {Class}")]
    public static partial void ActorScopeNotDisposed(this ILogger log, Exception exception, string @class);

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
}
