namespace Mesh.Transport;

/// <summary>A thread that runs batches. Written by that thread, read by the monitor.</summary>
internal sealed class BatchWorker(Thread thread)
{
    private readonly Lock _gate = new(); // of the postponed writes
    private readonly List<IPostponedWrite> _postponed = [];
    private ReadBatch? _batch;
    private IReadingTurn? _reading;
    private int _begun; // number of batches; identifies one without keeping it alive
    private Place _seen;
    private Place _seenSoon;
    private int _checks;

    /// <summary>The monitor whose batches it runs.</summary>
    public BlockedBatchMonitor? Monitor { get; set; }

    /// <summary>The connection that this thread reads, besides running its batches; null for a thread of the pool.</summary>
    public IReadingTurn? Reading
    {
        get => Volatile.Read(ref _reading);
        set => Volatile.Write(ref _reading, value);
    }

    /// <summary>The source of the running batch; null if none runs.</summary>
    public object? Source { get; private set; }

    public ReadBatch? Batch => Volatile.Read(ref _batch);

    /// <summary>Number of batches that it has begun.</summary>
    public int Begun => Volatile.Read(ref _begun);

    /// <summary>The number of the piece that runs.</summary>
    public int Taken { get; set; }

    public bool IsAlive => thread.IsAlive;

    private Place Now => new(Begun, Taken);

    public void Begin(ReadBatch batch)
    {
        Source = batch.Source;
        _begun++;
        Interlocked.Exchange(ref _batch, batch); // before the monitor is asked whether it watches
    }

    public void End()
    {
        Source = null;
        Volatile.Write(ref _batch, null);
        WritePostponed();
    }

    /// <summary>
    /// Called when entries are posted to an outbox while the batch runs: this thread writes them at the end of the batch, unless another
    /// thread has done so before.
    /// </summary>
    /// <returns>Whether that is soon enough: true on a reading thread, whose postponed writes the monitor flushes if it stalls.</returns>
    public bool TryPostpone(IPostponedWrite outbox)
    {
        if (_batch is null)
        {
            return false;
        }

        lock (_gate)
        {
            if (!_postponed.Contains(outbox)) // a piece may run forever, and must not fill the list
            {
                _postponed.Insert(outbox.GoesFirst ? _postponed.Count : 0, outbox); // the last one is taken first
            }
        }

        return Reading is not null;
    }

    /// <summary>Writes what was postponed. For any thread.</summary>
    public void WritePostponed()
    {
        while (TryTakePostponed() is { } outbox)
        {
            outbox.WriteNow();
        }
    }

    /// <summary>How many checks in a row found the same piece of the same batch. Called only by the monitor.</summary>
    public int ChecksWithoutProgress()
    {
        _checks = Batch is not null && Now == _seen ? _checks + 1 : 0;
        _seen = Now;
        return _checks;
    }

    /// <summary>Whether the thread is still at the piece that the last call found. Called only by the monitor, more often.</summary>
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
