using System.Threading.Channels;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>One listener of a topic and key, whose events this node polls from the owner of the topic key.</summary>
/// <remarks>Only one thread at a time may read. Any thread may end the listener.</remarks>
/// <param name="listeners">Fetches the events.</param>
/// <param name="key">The topic's key.</param>
/// <param name="after">The number of the last event that the listener has; null for the events from now on.</param>
/// <param name="unread">Counts the unread events of all listeners on the node.</param>
internal sealed class TopicListener(Listeners listeners, TopicKey key, long? after, UnreadEvents unread) : IDisposable
{
    private readonly Channel<UnreadEvents.Batch> _batches = Channel.CreateUnbounded<UnreadEvents.Batch>(); // TryAdd bounds it
    private readonly TaskCompletionSource<long> _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ended = new();
    private volatile Exception? _endCause;
    private long? _replayed = after; // null once it has caught up with the node
    private long _skipThrough = after ?? 0; // a listener that resumes may have events that this node has yet to get
    private long _bytes;
    private long? _last = after; // the number after which the reader expects the next event; null before the listener has begun
    private LiveEvent[] _afterGap = []; // fetched, but not read yet
    private bool _mayHaveMissed; // the listener resumes after a number that may be from before a restart of the numbers

    public TopicKey Key => key;

    /// <summary>
    /// Canceled when the listener ends, for example because it is too slow or its node stops. This notifies a reader that is blocked
    /// elsewhere.
    /// </summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>The reason why the topic key does not reply; null if no failure is recorded.</summary>
    public string? LastError => listeners.GetLastError(key);

    /// <summary>
    /// Waits for the first reply of the topic key, and returns the number of its last event. The listener gets all later events.
    /// </summary>
    /// <exception cref="MeshException">The listener has ended.</exception>
    public async Task<long> BeganAsync(CancellationToken cancellationToken)
    {
        var position = await _began.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _endCause is { } cause ? throw cause : position;
    }

    /// <summary>Like <see cref="BeganAsync"/>, but returns false if the listener has ended. The next read throws the cause.</summary>
    public async Task<bool> TryBeginAsync(CancellationToken cancellationToken)
    {
        await _began.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        return _endCause is null;
    }

    /// <summary>Returns the next events, or a gap. Waits indefinitely, even if the topic key is unreachable.</summary>
    /// <exception cref="MeshException">The listener has ended.</exception>
    public async ValueTask<EventRun> ReadAsync(CancellationToken cancellationToken)
    {
        var last = _last ??= await BeganAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var (from, events) = await FetchAsync(last, cancellationToken).ConfigureAwait(false);
            var run = EventRun.TakeFirst(last, from, events);
            if (_mayHaveMissed)
            {
                _mayHaveMissed = false;
                run = run with { Missed = run.Missed ?? new() { Last = last, After = last } };
            }

            if (!run.IsEmpty)
            {
                _afterGap = events[run.Events.Length..];
                _last = (run.Missed?.After ?? last) + run.Events.Length;
                return run;
            }
        }
    }

    /// <summary>Called before the first events, with the number that precedes them.</summary>
    public void Begin(long position, bool mayReuseNumbers)
    {
        _mayHaveMissed = mayReuseNumbers && _replayed > 0;
        _began.TrySetResult(position);
    }

    /// <summary>Adds events; false if the listener's backlog is full.</summary>
    public bool TryAdd(UnreadEvents.Batch batch)
    {
        if (!unread.HasRoom(Volatile.Read(ref _bytes)))
        {
            return false;
        }

        batch.Hold();
        Interlocked.Add(ref _bytes, batch.Bytes);
        if (!_batches.Writer.TryWrite(batch))
        {
            Release(batch);
        }

        return true;
    }

    /// <summary>Ends the listener, and releases its unread events.</summary>
    public void End(Exception cause)
    {
        listeners.Remove(this);
        if (Interlocked.CompareExchange(ref _endCause, cause, null) is not null)
        {
            return;
        }

        _batches.Writer.Complete();
        _began.TrySetResult(0);
        while (_batches.Reader.TryRead(out var batch))
        {
            Release(batch);
        }

        WorkPool.Cancel(_ended);
    }

    public void Dispose() => End(new ObjectDisposedException(nameof(TopicListener)));

    private void Release(UnreadEvents.Batch batch)
    {
        Interlocked.Add(ref _bytes, -batch.Bytes);
        batch.Release();
    }

    /// <summary>Returns events; if there are none, <c>From</c> is the number after which the next event will come.</summary>
    private ValueTask<(long From, LiveEvent[] Events)> FetchAsync(long last, CancellationToken cancellationToken)
    {
        if (_afterGap.Length > 0)
        {
            return new((last, _afterGap));
        }

        return _replayed is { } replayed ? ReplayAsync(replayed, cancellationToken) : TakeAsync(last, cancellationToken);
    }

    /// <summary>Fetches events from before the listener began, as far as their key still has them.</summary>
    private async ValueTask<(long From, LiveEvent[] Events)> ReplayAsync(long replayed, CancellationToken cancellationToken)
    {
        var position = await BeganAsync(cancellationToken).ConfigureAwait(false);
        if (replayed == position)
        {
            _replayed = null;
            return (replayed, []);
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Ended);
        try
        {
            var page = await listeners.ReplayAsync(key, replayed, position, linked.Token).ConfigureAwait(false);
            _skipThrough = Math.Min(page.From, replayed); // lower than requested if the topic's numbering has restarted
            _replayed = page.Events.Length > 0 && page.Last < position ? page.Last : null;
            return (Math.Max(position, _skipThrough), Array.FindAll(page.Events, live => live.Number <= position));
        }
        catch (OperationCanceledException) when (_endCause is { } cause)
        {
            throw cause;
        }
    }

    private async ValueTask<(long From, LiveEvent[] Events)> TakeAsync(long last, CancellationToken cancellationToken)
    {
        if (!await _batches.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false) || !_batches.Reader.TryRead(out var batch))
        {
            throw _endCause!;
        }

        Release(batch);
        if (_endCause is { } cause)
        {
            throw cause; // batches before this one may be gone
        }

        var (skipThrough, position) = (_skipThrough, await _began.Task.ConfigureAwait(false));
        if (skipThrough <= position)
        {
            return (batch.From, batch.Events);
        }

        // Skips what the listener has. A number at or below the start means that numbering has restarted, so that event is new.
        var events = Array.FindAll(batch.Events, live => live.Number > skipThrough || live.Number <= position);
        if (events.Length == 0 && batch.From <= skipThrough && batch.From >= position)
        {
            return (last, []);
        }

        _skipThrough = 0;
        return (batch.From, events);
    }
}
