using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// The activation of a key on this node, with its queue: it hands out one call at a time. The thread that gets a call runs it, and passes
/// the turn on when it has ended. Closing it is final. Thread-safe.
/// </summary>
/// <param name="key">The key.</param>
/// <param name="position">Its position on the ring; 0 under preferred affinity, where it isn't used.</param>
/// <param name="limit">How many calls may wait or run, and as many again that only read.</param>
/// <param name="createdAt">The monotonic time.</param>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Reliability", "CA1001", Justification = "Its source has no timer and is linked to none: it holds nothing to free.")]
internal sealed partial class Activation(string key, ulong position, int limit, TimeSpan createdAt)
{
    private InlineLock _gate;
    private KeyedCall? _running;
    private KeyedCall? _first; // head of the queue; calls are linked by their own fields, so that waiting allocates nothing
    private KeyedCall? _last;
    private int _waiting;
    private int _readers;
    private CancellationTokenSource? _work; // created on first use
    private bool _hasEnded;
    private volatile bool _isClosed;
    private volatile bool _isCancelled;
    private volatile bool _stopsJob;
    private long _lastUsed = createdAt.Ticks;

    public string Key => key;

    public ulong Position => position;

    /// <summary>Whether the activation runs one leased job or one read of a row, whichever node owns the key. No actor knows it.</summary>
    public bool IsDetached { get; init; }

    /// <summary>Handles the calls. Set before the first one.</summary>
    public IKeyHandler Handler { get; set; } = null!;

    /// <summary>The key's actor; null for typed services.</summary>
    public ActorKey? Actor { get; set; }

    /// <inheritdoc cref="IKeyHandler.HasDeactivationHook"/>
    public bool HasDeactivationHook => Actor is not null || Handler.HasDeactivationHook;

    /// <summary>Why the key was closed.</summary>
    public DeactivationReason StopReason { get; private set; }

    /// <summary>Whether no request waits or runs.</summary>
    public bool IsIdle => Volatile.Read(ref _running) is null && Volatile.Read(ref _readers) == 0;

    /// <summary>The request that gets the turn next, if it is a caller's; otherwise null.</summary>
    public KeyedCall? NextCall => Volatile.Read(ref _first) is { Kind: RequestKind.Call } call ? call : null;

    /// <summary>The number of requests in the queue.</summary>
    public int WaitingCount => Volatile.Read(ref _waiting);

    /// <summary>The number of requests that wait or read.</summary>
    public int Places => Volatile.Read(ref _waiting) + Volatile.Read(ref _readers);

    /// <summary>Receives each change of <see cref="Places"/>.</summary>
    public QueueShares? Shares { private get; init; }

    /// <summary>Whether new requests are refused.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Whether the work for the key was cancelled.</summary>
    public bool IsCancelled => _isCancelled;

    /// <summary>When the last request ended, as monotonic time.</summary>
    public TimeSpan LastUsed => new(Volatile.Read(ref _lastUsed));

    /// <summary>Token for work that serves the key and not a single caller; cancelled by <see cref="Cancel"/>.</summary>
    public CancellationToken Work
    {
        get
        {
            using (_gate.Enter())
            {
                return _isCancelled ? new CancellationToken(canceled: true) : (_work ??= new()).Token;
            }
        }
    }

    /// <summary>Adds a call.</summary>
    /// <param name="call">The call.</param>
    /// <param name="needsSweep">Whether <see cref="Sweep"/> must be called from here on, because a call waits.</param>
    public Entry TryEnter(KeyedCall call, out bool needsSweep)
    {
        needsSweep = false;
        using (_gate.Enter())
        {
            if (_isClosed)
            {
                return Entry.Closed;
            }

            if (_running is null)
            {
                _running = call;
                EnterHangWatch();
                return Entry.Begins;
            }

            if (_waiting + 1 >= limit || _isStuck)
            {
                _overload?.OnArrived();
                return Entry.Full;
            }

            Append(call);
            needsSweep = !_isWatched;
            _isWatched = true;
            return Entry.Waits;
        }
    }

    /// <summary>Ends the running call, and returns the one that has the turn from now on; null if none waits.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isOver">Whether the key was closed, and this was its last call. True once.</param>
    public KeyedCall? EndCall(TimeSpan now, out bool isOver)
    {
        Volatile.Write(ref _lastUsed, now.Ticks);
        using (_gate.Enter())
        {
            (_isStuck, _overdueChecks) = (false, 0);
            _isHeld = false;
            _method = null; // still set if Mesh's own code has thrown
            _running = _first;
            if (_running is not null)
            {
                Remove(_running, before: null);
            }

            isOver = TryEnd();
            return _running;
        }
    }

    /// <summary>Returns the call that has the turn.</summary>
    public KeyedCall? GetRunning() => Volatile.Read(ref _running);

    /// <summary>Returns the calls that wait, in their order.</summary>
    public List<KeyedCall> GetWaiting(int limit)
    {
        var calls = new List<KeyedCall>();
        using (_gate.Enter())
        {
            for (var call = _first; call is not null && calls.Count < limit; call = call.Next)
            {
                calls.Add(call);
            }
        }

        return calls;
    }

    /// <summary>
    /// Gives the turn to <see cref="NextCall"/> within a <see cref="SharedTurn"/>; false if that call has left the queue.
    /// </summary>
    public bool TryHandOver(KeyedCall call)
    {
        using (_gate.Enter())
        {
            if (_first != call)
            {
                return false;
            }

            Remove(call, before: null);
            (_running, _isStuck) = (call, false);
            return true;
        }
    }

    /// <summary>Adds a call that only reads.</summary>
    public Entry TryEnterInterleaved()
    {
        using (_gate.Enter())
        {
            if (_isClosed || _readers >= limit)
            {
                return _isClosed ? Entry.Closed : Entry.Full;
            }

            _readers++;
            Shares?.OnTaken(Places);
            return Entry.Begins;
        }
    }

    /// <summary>Ends a call that only reads.</summary>
    public void EndReader(TimeSpan now)
    {
        Volatile.Write(ref _lastUsed, now.Ticks);
        using (_gate.Enter())
        {
            _readers--;
            Shares?.OnReleased(Places);
        }
    }

    /// <summary>Refuses new calls; those that wait or run stay.</summary>
    /// <returns>Whether no call waits or runs. True only once.</returns>
    public bool Close(DeactivationReason reason)
    {
        using (_gate.Enter())
        {
            (StopReason, _isClosed) = (reason, true);
            return TryEnd();
        }
    }

    /// <summary>Refuses new calls, and returns those that wait, in their order. The one that runs stays.</summary>
    /// <param name="isOver">See <see cref="Close"/>.</param>
    public List<KeyedCall> CloseAndTakeWaiting(out bool isOver)
    {
        using (_gate.Enter())
        {
            _isClosed = true;
            isOver = TryEnd();
            return TakeWaiting();
        }
    }

    /// <summary>Closes the activation; false if a call waits or runs, or if the key has state that would be lost.</summary>
    /// <param name="forgets">Whether that state may be lost.</param>
    public bool TryClose(bool forgets = false)
    {
        using (_gate.Enter())
        {
            // A call ends after its writes, so they are visible here.
            return !_isClosed && (_isClosed = _running is null && _readers == 0 && (forgets || Handler.IsEmpty));
        }
    }

    /// <summary>Cancels <see cref="Work"/> permanently; its callbacks run on the thread pool.</summary>
    /// <param name="stopsJob">Whether a running job must end soon too.</param>
    public void Cancel(bool stopsJob = true)
    {
        CancellationTokenSource? work;
        using (_gate.Enter())
        {
            _isCancelled = true;
            _stopsJob |= stopsJob;
            work = _work;
        }

        if (stopsJob)
        {
            _method?.Job?.Stop();
        }

        if (work is not null)
        {
            WorkPool.Cancel(work);
        }
    }

    private bool TryEnd() => _isClosed && _running is null && !_hasEnded && (_hasEnded = true);

    private List<KeyedCall> TakeWaiting()
    {
        var taken = new List<KeyedCall>(0);
        while (_first is { } call)
        {
            Remove(call, before: null);
            taken.Add(call);
        }

        return taken;
    }

    private void Append(KeyedCall call)
    {
        call.BeginWait();
        if (_last is null)
        {
            _overload ??= call.Host.WaitLimit is null ? null : new();
            _overload?.Restart();
            _first = call;
        }
        else
        {
            _last.Next = call;
        }

        _last = call;
        _overload?.OnArrived();
        _waiting++;
        Shares?.OnTaken(Places);
    }

    private void Remove(KeyedCall call, KeyedCall? before)
    {
        if (before is null)
        {
            _first = call.Next;
        }
        else
        {
            before.Next = call.Next;
        }

        _last = _last == call ? before : _last;
        call.Next = null;
        _waiting--;
        Shares?.OnReleased(Places);
    }
}

/// <summary>The result of trying to enter an <see cref="Activation"/>.</summary>
internal enum Entry
{
    /// <summary>The call has the turn: the thread that added it runs it.</summary>
    Begins,

    /// <summary>It gets the turn later, from <see cref="Activation.EndCall"/>.</summary>
    Waits,

    Closed,
    Full,
}
