using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Mesh.Services;

/// <summary>An unbounded queue that is small while it holds at most one message. Thread-safe.</summary>
internal sealed class KeyedMessageQueue : IMessageQueue, IUnboundedMessageQueueSemantics
{
    private const int MaxKeptCapacity = 64;

    private Envelope _first;
    private Queue<Envelope>? _others; // created when a second message has to wait
    private int _count;

    public bool HasMessages => Volatile.Read(ref _count) > 0;

    public int Count => Volatile.Read(ref _count);

    public void Enqueue(IActorRef receiver, Envelope envelope)
    {
        lock (this) // a lock of its own would take as much memory as the rest
        {
            if (_count == 0)
            {
                _first = envelope;
            }
            else
            {
                (_others ??= new(capacity: 4)).Enqueue(envelope);
            }

            Volatile.Write(ref _count, _count + 1);
        }
    }

    public bool TryDequeue(out Envelope envelope)
    {
        if (!HasMessages)
        {
            envelope = default;
            return false;
        }

        lock (this)
        {
            envelope = _first;
            var isTaken = _count > 0;
            if (isTaken)
            {
                _first = default;
                _others?.TryDequeue(out _first);
                Volatile.Write(ref _count, _count - 1);
            }

            if (_count == 0 && _others?.Capacity > MaxKeptCapacity)
            {
                _others = null;
            }

            return isTaken;
        }
    }

    /// <summary>Passes what is left to the dead letters, as every queue of Akka's does.</summary>
    public void CleanUp(IActorRef owner, IMessageQueue deadletters)
    {
        while (TryDequeue(out var envelope))
        {
            deadletters.Enqueue(owner, envelope);
        }
    }
}
