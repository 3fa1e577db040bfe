using System.Threading.Channels;
using Mesh.Primitives;

namespace Mesh.TypedServices;

/// <summary>One listener of a topic's key. One thread at a time reads; any may end it.</summary>
/// <param name="listeners">Brings the events.</param>
/// <param name="key">The topic's key.</param>
/// <param name="after">The number of the last event that the listener has; null for the events from now on.</param>
/// <param name="unread">Counts what all listeners of the node have not read.</param>
internal sealed class TopicListener(Listeners listeners, TopicKey key, long? after, UnreadEvents unread) : IDisposable
{
    private readonly Channel<UnreadEvents.Batch> _pages = Channel.CreateUnbounded<UnreadEvents.Batch>(); // TryAdd bounds it
    private readonly TaskCompletionSource<long> _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _ended = new();
    private volatile Exception? _why;
    private long? _replayed = after; // null once it has caught up with the node
    private long _has = after ?? 0; // it may be ahead of the node
    private long _bytes;

    public TopicKey Key => key;

    /// <summary>Cancelled when it is cut off, or its node stops: a reader that is stuck elsewhere learns of it.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Says why the topic's key does not answer; null if nothing is known.</summary>
    public string? Trouble => listeners.TroubleOf(key);

    /// <summary>Completes when the topic's key has answered, with the number of its last event: all later ones come here.</summary>
    /// <exception cref="MeshException">It has ended.</exception>
    public async Task<long> BeganAsync(CancellationToken cancellation)
    {
        var position = await _began.Task.WaitAsync(cancellation).ConfigureAwait(false);
        return _why is { } why ? throw why : position;
    }

    /// <summary>Returns the next events, at least one. It waits as long as it takes, also while the topic's key is away.</summary>
    /// <exception cref="MeshException">It has ended.</exception>
    public async ValueTask<LiveEvent[]> ReadAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var events = _replayed is { } replayed
                ? await ReplayAsync(replayed, cancellation).ConfigureAwait(false)
                : await TakeAsync(cancellation).ConfigureAwait(false);
            if (events.Length > 0)
            {
                return events;
            }
        }
    }

    /// <summary>Called before the first events, with the number that they come after.</summary>
    public void Begin(long position) => _began.TrySetResult(position);

    /// <summary>Adds events; false if it has not read too many before.</summary>
    public bool TryAdd(UnreadEvents.Batch page)
    {
        if (!unread.HasRoom(Volatile.Read(ref _bytes)))
        {
            return false;
        }

        page.Hold();
        Interlocked.Add(ref _bytes, page.Bytes);
        if (!_pages.Writer.TryWrite(page))
        {
            Release(page);
        }

        return true;
    }

    /// <summary>Ends it, and frees what it has not read.</summary>
    public void End(Exception why)
    {
        listeners.Remove(this);
        if (Interlocked.CompareExchange(ref _why, why, null) is not null)
        {
            return;
        }

        _pages.Writer.Complete();
        _began.TrySetResult(0);
        while (_pages.Reader.TryRead(out var page))
        {
            Release(page);
        }

        WorkPool.Cancel(_ended);
    }

    public void Dispose() => End(new ObjectDisposedException(nameof(TopicListener)));

    private void Release(UnreadEvents.Batch page)
    {
        Interlocked.Add(ref _bytes, -page.Bytes);
        page.Release();
    }

    /// <summary>Fetches events from before the listener began, as far as their key still has them.</summary>
    private async ValueTask<LiveEvent[]> ReplayAsync(long replayed, CancellationToken cancellation)
    {
        var position = await BeganAsync(cancellation).ConfigureAwait(false);
        if (replayed == position)
        {
            _replayed = null;
            return [];
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Ended);
        try
        {
            var page = await listeners.AskAsync(key, TopicMessage.Replay, new() { Number = replayed }, either.Token).ConfigureAwait(false);
            _has = page.From; // less than it said if numbers have begun again
            _replayed = page.Events.Length > 0 && page.Last < position ? page.Last : null;
            return Array.FindAll(page.Events, live => live.Number <= position);
        }
        catch (OperationCanceledException) when (_why is { } why)
        {
            throw why;
        }
    }

    private async ValueTask<LiveEvent[]> TakeAsync(CancellationToken cancellation)
    {
        if (!await _pages.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false) || !_pages.Reader.TryRead(out var page))
        {
            throw _why!;
        }

        Release(page);
        if (_why is { } why)
        {
            throw why; // pages before this one may be gone
        }

        var (has, position) = (_has, await _began.Task.ConfigureAwait(false));
        if (has <= position)
        {
            return page.Events;
        }

        var events = Array.FindAll(page.Events, live => live.Number > has || live.Number <= position);
        _has = events.Length > 0 ? 0 : has;
        return events;
    }
}
