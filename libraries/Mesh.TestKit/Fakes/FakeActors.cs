using System.Collections.Concurrent;
using Akka.Actor;

namespace Mesh;

/// <summary>A fake <see cref="IActors"/> for unit tests that create a service with <c>new</c>. It records the messages, and sends none.</summary>
public sealed class FakeActors : IActors
{
    private readonly ConcurrentQueue<(ICanTell, object, IActorRef?)> _told = new();

    /// <summary>The messages, in the order of the calls.</summary>
    public IReadOnlyList<(ICanTell Receiver, object Message, IActorRef? Sender)> Told => [.. _told];

    /// <inheritdoc/>
    public void Tell(ICanTell receiver, object message, IActorRef? sender = null)
    {
        ArgumentNullException.ThrowIfNull(receiver);
        ArgumentNullException.ThrowIfNull(message);
        _told.Enqueue((receiver, message, sender));
    }
}
