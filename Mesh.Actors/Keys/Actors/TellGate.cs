namespace Mesh.Keys;

/// <summary>Holds what <see cref="IActors"/> publishes until the mediator knows the other nodes' subscribers. Thread-safe.</summary>
internal sealed class TellGate
{
    private readonly Lock _lock = new();
    private readonly Queue<Action> _held = [];
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isOpening;
    private volatile bool _isOpen;

    /// <summary>Whether the node has messages to hold, because one of its services takes <see cref="IActors"/>.</summary>
    public bool IsUsed { get; init; }

    public bool IsOpen => _isOpen;

    /// <summary>Completes when the messages that have waited are sent.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Sends the messages of one call. To keep the order, they also wait while earlier messages wait.</summary>
    public void Pass(Action send, bool needsSubscribers)
    {
        if (!_isOpen)
        {
            lock (_lock)
            {
                if (!_isOpen && (needsSubscribers || _held.Count > 0))
                {
                    _held.Enqueue(send);
                    return;
                }
            }
        }

        send();
    }

    /// <summary>Sends what has waited. A receiver can run the application's code, so this happens outside the lock.</summary>
    public void Open()
    {
        if (Interlocked.Exchange(ref _isOpening, 1) == 1)
        {
            return;
        }

        while (PeekOrOpen() is { } send)
        {
            send();
            lock (_lock)
            {
                _held.Dequeue();
            }
        }

        _opened.SetResult();
    }

    private Action? PeekOrOpen()
    {
        lock (_lock)
        {
            _isOpen = !_held.TryPeek(out var send);
            return send;
        }
    }
}
