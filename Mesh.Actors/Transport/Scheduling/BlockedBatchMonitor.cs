using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Detects batches whose thread is blocked by a handler or caller, and lets other threads continue them. Thread-safe.
/// </summary>
/// <remarks>
/// A batch costs two writes to a field of its thread; only the checks cost more. A timer could not make them: it needs a thread of the
/// pool, which may be what the handlers block.
/// </remarks>
internal sealed class BlockedBatchMonitor(TimeProvider clock)
{
    /// <summary>Number of checks without progress, one every 10 ms: the first may come right after the handler started.</summary>
    private const int StalledAfter = 3;

    /// <summary>More than one, so that a batch full of blocking handlers gets its threads soon.</summary>
    private const int HelpersEach = 2;

    [ThreadStatic]
    private static BatchWorker? _ofThisThread;

    private ImmutableArray<BatchWorker> _workers = [];
    private int _checking; // 1 while a thread checks
    private int _watching; // 1 while the watch loop runs
    private int _begunBefore; // number of batches at the last check

    /// <summary>
    /// Whether it checks all workers about every 10 ms while batches run. Otherwise <see cref="CheckAll"/> must be called.
    /// </summary>
    public bool ChecksItself { get; set; }

    /// <summary>Measures how long a batch takes.</summary>
    public TimeProvider Clock => clock;

    /// <summary>The worker of this thread, for batches of any node; null before the first.</summary>
    public static BatchWorker? OfThisThread => _ofThisThread;

    /// <summary>The worker of this thread; created if there is none.</summary>
    public static BatchWorker WorkerOfThisThread() => _ofThisThread ??= new BatchWorker(Thread.CurrentThread);

    /// <summary>Called when this thread starts to run a batch.</summary>
    public BatchWorker Begin(ReadBatch batch)
    {
        var worker = WorkerOfThisThread();
        if (worker.Monitor != this)
        {
            worker.Monitor = this; // several nodes in one process share their threads
            ImmutableInterlocked.Update(ref _workers, static (all, one) => all.Contains(one) ? all : all.Add(one), worker);
        }

        worker.Begin(batch);
        if (ChecksItself && Volatile.Read(ref _watching) == 0 && !WorkPool.IsSimulated)
        {
            StartToWatch();
        }

        return worker;
    }

    /// <summary>Checks all workers once.</summary>
    public void CheckAll()
    {
        if (Interlocked.Exchange(ref _checking, 1) == 0)
        {
            CheckEach();
            Volatile.Write(ref _checking, 0);
        }
    }

    private void StartToWatch()
    {
        if (Interlocked.Exchange(ref _watching, 1) == 0)
        {
            LinkThreads.Run(new Watch(this));
        }
    }

    /// <summary>Whether a batch runs, or did since the last call.</summary>
    private bool HasWork()
    {
        var (begun, isAnyRunning) = (0, false);
        foreach (var worker in _workers)
        {
            begun += worker.Begun;
            isAnyRunning |= worker.Batch is not null;
        }

        var hasWork = isAnyRunning || begun != _begunBefore;
        _begunBefore = begun;
        return hasWork;
    }

    private void CheckEach()
    {
        foreach (var worker in _workers)
        {
            if (!worker.IsAlive)
            {
                ImmutableInterlocked.Update(ref _workers, static (all, one) => all.Remove(one), worker);
            }
            else if (worker.Monitor == this && worker.ChecksWithoutProgress() is StalledAfter && worker.Batch is { } batch)
            {
                Help(batch);
            }
        }
    }

    /// <summary>
    /// Hands a connection to another reader if its thread is stuck in a batch, and writes what that thread has posted: the peer's pings
    /// must be answered, and other requests must not wait for the batch.
    /// </summary>
    private void ReplaceBusyReaders()
    {
        foreach (var worker in _workers)
        {
            if (worker.Monitor == this && worker.IsStillThere() && worker.Batch is { } batch)
            {
                batch.NoteSlow();
                worker.Reading?.PassOn();
                worker.WritePostponed();
                batch.Kick();
            }
        }
    }

    private static void Help(ReadBatch batch)
    {
        for (var i = 0; i < HelpersEach && !batch.IsAllTaken; i++)
        {
            if (!batch.TryQueueHelper())
            {
                WorkPool.Queue(batch, preferLocal: false);
            }
        }

        batch.Kick(); // sends the replies of the pieces before the one that blocks
    }

    private sealed class Watch(BlockedBatchMonitor monitor) : IThreadPoolWorkItem
    {
        private const int ChecksWhenIdle = 100;
        private const int PollsPerCheck = 5;

        private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
        private static readonly ManualResetEvent Never = new(initialState: false);

        public void Execute()
        {
            do
            {
                for (var idle = 0; idle < ChecksWhenIdle; idle = monitor.HasWork() ? 0 : idle + 1)
                {
                    for (var poll = 0; poll < PollsPerCheck; poll++)
                    {
                        Never.WaitOne(Pause);
                        monitor.ReplaceBusyReaders();
                    }

                    monitor.CheckAll();
                }

                Interlocked.Exchange(ref monitor._watching, 0);
            }
            while (monitor.HasWork() && Interlocked.Exchange(ref monitor._watching, 1) == 0); // a batch has just started
        }
    }
}
