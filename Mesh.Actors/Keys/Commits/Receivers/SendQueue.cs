using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The receivers that wait for a notification, grouped by their send. The sends take turns (fair queuing). Not thread-safe.</summary>
/// <remarks>
/// Every second turn goes to a send that has had no turn yet. A new send therefore does not wait for a round of all unfinished sends.
/// </remarks>
internal sealed class SendQueue
{
    private readonly Queue<Send> _new = new();
    private readonly Queue<Send> _begun = new();
    private bool _wasLastNew;

    /// <summary>The number of keys.</summary>
    public int Count { get; private set; }

    /// <summary>The number of sends that have keys left.</summary>
    public int Sends => _new.Count + _begun.Count;

    /// <summary>Adds a send.</summary>
    /// <param name="keys">At least one key. The queue owns the list from now on.</param>
    /// <param name="firstTurn">Completed when the first key is taken.</param>
    public void Add(List<DurableKey> keys, TaskCompletionSource? firstTurn)
    {
        keys.Reverse();
        _new.Enqueue(new(keys, firstTurn));
        Count += keys.Count;
    }

    /// <summary>Returns the next key of the send whose turn it is; null if the queue is empty.</summary>
    public DurableKey? Take()
    {
        _wasLastNew = _new.Count > 0 && (!_wasLastNew || _begun.Count == 0);
        if (!(_wasLastNew ? _new : _begun).TryDequeue(out var send))
        {
            return null;
        }

        var key = send.Keys[^1];
        send.Keys.RemoveAt(send.Keys.Count - 1);
        Count--;
        if (send.Keys.Count > 0)
        {
            _begun.Enqueue(send);
        }

        send.FirstTurn?.TrySetResult();
        return key;
    }

    /// <summary>Removes and returns the later half of the largest send's keys. The queue must not be empty. Each send keeps a key.</summary>
    public List<DurableKey> HalveLargest()
    {
        var keys = _begun.Concat(_new).MaxBy(send => send.Keys.Count)!.Keys;
        var dropped = keys.GetRange(0, keys.Count / 2);
        keys.RemoveRange(0, dropped.Count);
        keys.TrimExcess();
        Count -= dropped.Count;
        return dropped;
    }

    /// <summary>A send, with its remaining keys in reverse order.</summary>
    private sealed record Send(List<DurableKey> Keys, TaskCompletionSource? FirstTurn);
}
