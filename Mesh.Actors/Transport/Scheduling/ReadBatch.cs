using System.Buffers;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// The work from one read of a connection, run piece by piece on the thread that has read it; on more threads if it takes long, or if a
/// piece blocks its thread. Reading continues then.
/// </summary>
/// <remarks>
/// One pool item runs many pieces of work, most of which are short: an item for each would cost more than the work.
/// </remarks>
internal abstract class ReadBatch(BlockedBatchMonitor watch, BatchPace pace) : IThreadPoolWorkItem
{
    /// <summary>How long a thread runs pieces before it calls another one to help, and sends the results so far.</summary>
    private static readonly TimeSpan HelpAfter = TimeSpan.FromMicroseconds(200);

    private const int PiecesBetweenChecks = 8;

    private static readonly int MaxThreads = Math.Max(2, Environment.ProcessorCount);

    private int _next; // number of pieces taken by all threads; each thread raises it once past the end
    private int _helpers;
    private int _threads;

    /// <summary>Whether no piece is left for another thread.</summary>
    public bool IsAllTaken => Volatile.Read(ref _next) >= Count;

    /// <summary>Whether to run it on another thread, because one of the last batches was slow.</summary>
    public bool IsSlow => pace.IsSlow;

    /// <summary>Called when a piece takes long.</summary>
    public void NoteSlow() => pace.NoteSlow();

    /// <summary>The owner of the work.</summary>
    public abstract object Source { get; }

    protected abstract int Count { get; }

    /// <summary>Runs the batch on another thread: of the pool, unless it may block it.</summary>
    public void Queue()
    {
        if (!IsSlow || !TryQueueHelper())
        {
            WorkPool.Queue(this, preferLocal: true);
        }
    }

    /// <summary>
    /// Runs the batch on this thread of the pool, which must hold nothing that others wait for; on another one if a batch already
    /// runs here.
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

    /// <summary>Lets a thread that may be blocked take the pieces that are left; false if there are too many such threads.</summary>
    public bool TryQueueHelper() => LinkThreads.TryRun(this);

    /// <summary>Makes the results so far visible to others.</summary>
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

    /// <summary>Called when all pieces are done, perhaps more than once.</summary>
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
    /// After the first few pieces, so that slow ones are noticed soon, and then only at intervals: a check costs as much as a
    /// quick piece.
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
/// <param name="pace">Of the connection that the work comes from.</param>
/// <param name="size">The expected number of pieces.</param>
internal abstract class ReadBatch<TPiece>(BlockedBatchMonitor watch, BatchPace pace, int size) : ReadBatch(watch, pace)
{
    private TPiece[]? _pieces = ArrayPool<TPiece>.Shared.Rent(size);
    private int _count;

    protected sealed override int Count => _count;

    /// <summary>Number of pieces added.</summary>
    public int Size => _count;

    /// <summary>Adds a piece. Only before <see cref="ReadBatch.Queue"/> and <see cref="ReadBatch.RunHere"/>.</summary>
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
