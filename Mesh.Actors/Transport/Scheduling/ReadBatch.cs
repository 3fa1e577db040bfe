using System.Buffers;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The work from one read of a connection. A <em>piece</em> is one item of that work, such as a request.</summary>
/// <remarks>
/// <para>
/// The thread that has read the bytes adds all pieces, and then usually runs them. If the batch takes long, or if a piece blocks that
/// thread, helper threads join in and another thread continues reading. Threads claim pieces with an atomic counter, so each piece runs
/// exactly once, but pieces can run concurrently. The last thread to finish frees the batch.
/// </para>
/// <para>
/// Most pieces are short, so a thread pool item for each piece would cost more than the work itself.
/// </para>
/// </remarks>
internal abstract class ReadBatch(BlockedBatchMonitor watch, BatchPace pace) : IThreadPoolWorkItem
{
    /// <summary>How long a thread runs pieces before it starts a helper thread and sends the results so far.</summary>
    private static readonly TimeSpan HelpAfter = TimeSpan.FromMicroseconds(200);

    private const int PiecesBetweenChecks = 8;

    private static readonly int MaxThreads = Math.Max(2, Environment.ProcessorCount);

    private int _next; // the number of claimed pieces; each thread increments it once more after the last piece
    private int _helpers;
    private int _threads;

    /// <summary>The test cluster that has read the batch; null outside a test cluster.</summary>
    public WorkTracker? Tracker { get; } = WorkTracker.Current;

    /// <summary>Whether every piece has been claimed by a thread.</summary>
    public bool IsAllTaken => Volatile.Read(ref _next) >= Count;

    /// <summary>Whether the batch should run on another thread, because one of the connection's recent batches was slow.</summary>
    public bool IsSlow => pace.IsSlow;

    /// <summary>Called when a piece takes long.</summary>
    public void NoteSlow() => pace.NoteSlow();

    /// <summary>The owner of the work.</summary>
    public abstract object Source { get; }

    protected abstract int Count { get; }

    /// <summary>
    /// Runs the batch on another thread. A batch that may be slow gets a dedicated thread if possible, and any other a pool thread.
    /// </summary>
    public void Queue()
    {
        if (!IsSlow || !TryQueueHelper())
        {
            WorkPool.Queue(this, preferLocal: true);
        }
    }

    /// <summary>
    /// Runs the batch on the current thread, which must not hold a lock or anything else that other threads wait for. If the thread is
    /// already running a batch, queues this batch instead.
    /// </summary>
    public void RunHere()
    {
        if (BlockedBatchMonitor.OfThisThread is { Batch: not null })
        {
            Queue();
        }
        else
        {
            WorkPool.Run(this);
        }
    }

    /// <summary>
    /// Starts a dedicated thread, which may block, for the remaining pieces. Returns false if the limit of threads is reached.
    /// </summary>
    public bool TryQueueHelper() => LinkThreads.TryRun(this);

    /// <summary>Sends the results so far. Any thread may call this method.</summary>
    public virtual void Kick()
    {
    }

    public void Execute()
    {
        Interlocked.Increment(ref _threads);
        var worker = watch.Begin(this);
        try
        {
            RunAll(worker);
        }
        finally
        {
            Kick();
            worker.End();
            if (Interlocked.Decrement(ref _threads) == 0 && IsAllTaken)
            {
                Free();
            }
        }
    }

    protected abstract void Run(int index);

    /// <summary>Called when all pieces have finished. A helper thread that starts late calls this method again.</summary>
    protected abstract void Free();

    private void RunAll(BatchWorker worker)
    {
        var (start, done) = (watch.Clock.Monotonic(), 0);
        var began = start;
        for (int number; (number = Interlocked.Increment(ref _next)) <= Count;)
        {
            worker.Taken = number;
            Run(number - 1);
            if (IsTimeToCheck(++done) && watch.Clock.Monotonic() is var now && now - began >= HelpAfter)
            {
                if (!BatchPace.AreQuick(done, now - start))
                {
                    worker.Reading?.PassOn();
                }

                began = now;
                CallHelper();
                Kick();
                worker.WritePostponed();
            }
        }

        pace.Note(done, watch.Clock.Monotonic() - start);
    }

    /// <summary>
    /// Checks after the first few pieces, to notice slow pieces early, and then only at intervals, because a check costs as much as a quick
    /// piece.
    /// </summary>
    private static bool IsTimeToCheck(int done) => done is 1 or 2 or 4 || done % PiecesBetweenChecks == 0;

    private void CallHelper()
    {
        if (!IsAllTaken && Interlocked.Increment(ref _helpers) < MaxThreads)
        {
            WorkPool.Queue(this, preferLocal: false);
        }
    }
}

/// <inheritdoc/>
/// <param name="watch">Detects blocked batches.</param>
/// <param name="pace">The pace of the connection that the work comes from.</param>
/// <param name="size">The expected number of pieces.</param>
internal abstract class ReadBatch<TPiece>(BlockedBatchMonitor watch, BatchPace pace, int size) : ReadBatch(watch, pace)
{
    private TPiece[]? _pieces = ArrayPool<TPiece>.Shared.Rent(size);
    private int _count;

    protected sealed override int Count => _count;

    /// <summary>Number of pieces added.</summary>
    public int Size => _count;

    /// <summary>
    /// Adds a piece. Only the reading thread may call this method, and only before <see cref="ReadBatch.Queue"/> or
    /// <see cref="ReadBatch.RunHere"/>.
    /// </summary>
    public void Add(in TPiece piece)
    {
        if (_count == _pieces!.Length)
        {
            Grow();
        }

        _pieces[_count++] = piece;
    }

    protected sealed override void Run(int index) => Run(_pieces.AsSpan(0, _count), index);

    /// <summary>Runs one of the pieces.</summary>
    protected abstract void Run(ReadOnlySpan<TPiece> pieces, int index);

    protected sealed override void Free()
    {
        if (Interlocked.Exchange(ref _pieces, null) is { } pieces)
        {
            Array.Clear(pieces, 0, _count);
            ArrayPool<TPiece>.Shared.Return(pieces);
        }
    }

    private void Grow()
    {
        var larger = ArrayPool<TPiece>.Shared.Rent(_count * 2);
        _pieces!.CopyTo(larger, 0);
        Array.Clear(_pieces, 0, _count);
        ArrayPool<TPiece>.Shared.Return(_pieces);
        _pieces = larger;
    }
}
