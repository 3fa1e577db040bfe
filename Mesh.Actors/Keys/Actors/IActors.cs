using Akka.Actor;

namespace Mesh;

/// <summary>Sends messages to Akka.NET actors after the method's commit, as the callback of <c>Persist</c> does. Take it in the service's constructor.</summary>
/// <remarks>
/// The messages leave in order, and none leaves if the method or its commit fails. Delivery is at most once: a crash after the commit loses
/// them. A service that takes this interface runs the calls of a key one at a time.
/// </remarks>
public interface IActors
{
    /// <summary>Sends a message after the commit.</summary>
    /// <param name="receiver">An actor or a selection, such as the mediator of DistributedPubSub.</param>
    /// <param name="message">The message. Do not change it afterward.</param>
    /// <param name="sender">The actor that gets replies; null for none.</param>
    /// <exception cref="InvalidOperationException">The method is read-only, or its request has ended.</exception>
    void Tell(ICanTell receiver, object message, IActorRef? sender = null);
}
