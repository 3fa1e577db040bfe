namespace Mesh.Transport;

/// <summary>The state of one thread that runs batches.</summary>
/// <remarks>
/// Only the owning thread begins and ends a batch and changes the properties. The <see cref="BlockedBatchMonitor"/> reads them from its own
/// thread, to detect that the owning thread is blocked. Only the monitor uses the fields that track progress. The postponed writes are
/// guarded by a lock, because the monitor takes them over from a blocked thread.
/// </remarks>
internal sealed class BatchWorker(Thread thread)
{
    private readonly Lock _gate = new(); // guards _postponed
    private readonly List<IPostponedWrite> _postponed = [];
    private ReadBatch? _batch;
    private IReadingTurn? _reading;
    private int _begun; // counts the batches, and so identifies a batch without keeping it alive
    private Place _seen;
    private Place _seenSoon;
    private int _checks;

    /// <summary>
    /// Identifies the monitor of the node whose batch this thread ran last. A reference to the monitor would keep a stopped node in memory.
    /// </summary>
    public object? MonitorId { get; set; }

    /// <summary>This thread's turn to read a connection; null if the thread is not processing a read.</summary>
    public IReadingTurn? Reading
    {
        get => Volatile.Read(ref _reading);
        set => Volatile.Write(ref _reading, value);
    }

    /// <summary>The source of the running batch; null if none runs.</summary>
    public object? Source { get; private set; }

    public ReadBatch? Batch => Volatile.Read(ref _batch);

    /// <summary>The number of batches that this thread has begun.</summary>
    public int Begun => Volatile.Read(ref _begun);

    /// <summary>The number of the piece that this thread is running.</summary>
    public int Taken { get; set; }

    public bool IsAlive => thread.IsAlive;

    private Place Now => new(Begun, Taken);

    public void Begin(ReadBatch batch)
    {
        Source = batch.Source;
        _begun++;
        Interlocked.Exchange(ref _batch, batch); // a full fence: the caller then checks whether the monitor is running
    }

    public void End()
    {
        Source = null;
        Volatile.Write(ref _batch, null);
        WritePostponed();
    }

    /// <summary>
    /// Called by the owning thread when it posts to an outbox during a batch. The thread writes the outbox at the end of the batch, unless
    /// another thread has written it before.
    /// </summary>
    /// <returns>
    /// True if the caller need not schedule the write. That holds only on a reading thread, whose postponed writes the monitor performs if
    /// the thread stalls.
    /// </returns>
    public bool TryPostpone(IPostponedWrite outbox)
    {
        if (_batch is null)
        {
            return false;
        }

        lock (_gate)
        {
            if (!_postponed.Contains(outbox)) // a piece that runs forever must not grow the list
            {
                _postponed.Insert(outbox.GoesFirst ? _postponed.Count : 0, outbox); // the list is taken from its end
            }
        }

        return Reading is not null;
    }

    /// <summary>Performs the postponed writes. Any thread may call this method.</summary>
    public void WritePostponed()
    {
        while (TryTakePostponed() is { } outbox)
        {
            outbox.WriteNow();
        }
    }

    /// <summary>Returns how many checks in a row found the same piece of the same batch. Only the monitor calls this method.</summary>
    public int ChecksWithoutProgress()
    {
        _checks = Batch is not null && Now == _seen ? _checks + 1 : 0;
        _seen = Now;
        return _checks;
    }

    /// <summary>
    /// Returns whether the thread is still running the piece that the previous call found. Only the monitor calls this method, more often
    /// than <see cref="ChecksWithoutProgress"/>.
    /// </summary>
    public bool IsStillThere()
    {
        var isStillThere = Batch is not null && Now == _seenSoon;
        _seenSoon = Now;
        return isStillThere;
    }

    private IPostponedWrite? TryTakePostponed()
    {
        lock (_gate)
        {
            if (_postponed.Count == 0)
            {
                return null;
            }

            var last = _postponed[^1];
            _postponed.RemoveAt(_postponed.Count - 1);
            return last;
        }
    }

    private readonly record struct Place(int Batch, int Piece);
}
