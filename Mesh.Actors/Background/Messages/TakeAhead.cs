using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Holds the batch that the store takes right after a claim or a commit, until the key's mailbox collects it. Thread-safe.
/// </summary>
/// <remarks>
/// Takes of one mailbox must not overlap, or the second take would mistake the marks of the first take for a crash. So a key has at most
/// one take ahead, and collects that take before it takes again or stops.
/// </remarks>
internal sealed class TakeAhead(DurableKey key, ServedKey served, TaskCreationOptions resumption)
{
    /// <summary>An insert that was rolled back leaves its ID here. A forgotten mark counts as a crash.</summary>
    private const int MaxUnknownMarks = 16;

    private readonly Lock _lock = new();
    private volatile Guid[] _unknownMarks = []; // only the holder of the pending take changes it
    private Action<Guid>? _addUnknownMark;
    private TaskCompletionSource<TakenBatch>? _pending;
    private long _generation; // offers and batches of earlier generations have expired
    private long _pendingGeneration;

    /// <summary>Whether a take is in flight, or its batch has not been collected.</summary>
    public bool IsPending
    {
        get
        {
            lock (_lock)
            {
                return _pending is not null;
            }
        }
    }

    /// <summary>Whether a batch has arrived and has not expired.</summary>
    public bool HasBatch
    {
        get
        {
            lock (_lock)
            {
                return _pending is { Task.IsCompleted: true } && _pendingGeneration == _generation;
            }
        }
    }

    /// <summary>Returns whether this node's insert has marked a message, and has lost its answer, so that no attempt has begun.</summary>
    public bool HasMarked(WorkRow message) =>
        message is { State: WorkState.Running, Failures: 0, Columns.Crashes: 0, Id: { } id } && _unknownMarks.Contains(id);

    /// <summary>Offers a take that follows a claim or commit of the running turn.</summary>
    public TakeOffer Offer(int limit)
    {
        var generation = Volatile.Read(ref _generation);
        return claim =>
        {
            lock (_lock)
            {
                return generation == _generation ? TryBegin(claim, limit, onEnded: null) : null;
            }
        };
    }

    /// <summary>Begins a take that follows another key's commit; returns null unless this key is idle.</summary>
    /// <param name="claim">The key's claim.</param>
    /// <param name="limit">The maximum number of messages.</param>
    /// <param name="onEnded">Called when the take ends, with whether it has returned messages.</param>
    public MailboxTake? TryBeginIfIdle(long claim, int limit, Action<bool> onEnded)
    {
        lock (_lock) // a turn or a stop that begins after this check finds the pending take
        {
            return served.IsIdle ? TryBegin(claim, limit, onEnded) : null;
        }
    }

    /// <summary>Withdraws all offers, and keeps a pending batch from running: it may lack the messages of later notifications.</summary>
    public void Expire()
    {
        lock (_lock)
        {
            _generation++;
        }
    }

    /// <summary>Withdraws all offers, and waits for the pending take. Returns null if there is none.</summary>
    /// <exception cref="StoreUnavailableException">The take is still in flight, and stays pending.</exception>
    public async ValueTask<TakenBatch?> CollectAsync(Func<CancellationToken> getToken)
    {
        Task<TakenBatch>? take;
        bool hasExpired;
        lock (_lock)
        {
            (take, hasExpired) = (_pending?.Task, _pendingGeneration != _generation);
            _generation++;
        }

        if (take is null)
        {
            return null;
        }

        try
        {
            var batch = await (take.IsCompleted ? take : take.WaitAsync(getToken())).ConfigureAwait(false);
            Clear();
            return batch with { MayRun = !hasExpired && batch.Messages.Count > 0 };
        }
        catch (OperationCanceledException)
        {
            throw new StoreUnavailableException($"Failed to read the messages of {key}: the store has not answered yet.");
        }
    }

    private MailboxTake? TryBegin(long claim, int limit, Action<bool>? onEnded)
    {
        if (_pending is not null)
        {
            return null;
        }

        var pending = new TaskCompletionSource<TakenBatch>(resumption);
        (_pending, _pendingGeneration) = (pending, _generation);
        return new(key, claim, limit, End)
        {
            WakesKey = onEnded is not null,
            SkipsJobs = served.Background.Workers is { IsEnabled: true },
            OnUnknownMark = _addUnknownMark ??= id => _unknownMarks = [.. _unknownMarks.TakeLast(MaxUnknownMarks - 1), id],
        };

        void End(IReadOnlyList<StoredMessage> messages)
        {
            if (messages.Count == 0)
            {
                Clear();
            }

            pending.SetResult(new(WorkRow.From(key, messages), claim, limit));
            onEnded?.Invoke(messages.Count > 0);
        }
    }

    private void Clear()
    {
        lock (_lock)
        {
            _pending = null;
        }
    }
}

/// <summary>The messages that were taken ahead, with the claim and the limit of their take.</summary>
internal readonly record struct TakenBatch(IReadOnlyList<WorkRow> Messages, long Claim, int Limit)
{
    /// <summary>Whether the batch can replace a take. Otherwise its messages are only tracked, because the store has marked them.</summary>
    public bool MayRun { get; init; }
}
