using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Detects batches whose thread is blocked by a handler or a caller, and lets other threads continue those batches. Thread-safe.
/// </summary>
/// <remarks>
/// The checks run on a dedicated thread. A timer would need a pool thread, and the handlers may be blocking all of those. A batch pays only
/// two writes to a field of its <see cref="BatchWorker"/>, and one memory barrier, for being monitored.
/// </remarks>
internal sealed class BlockedBatchMonitor(TimeProvider clock)
{
    /// <summary>
    /// The number of checks without progress after which a batch counts as blocked. Checks are 10 ms apart, and the first one may come
    /// right after the handler has started.
    /// </summary>
    private const int StalledAfter = 3;

    /// <summary>
    /// The threads that are added to a blocked batch. With more than one, a batch full of blocking handlers gets its threads quickly.
    /// </summary>
    private const int HelpersEach = 2;

    [ThreadStatic]
    private static BatchWorker? _ofThisThread;

    private readonly object _id = new();
    private ImmutableArray<BatchWorker> _workers = [];
    private int _checking; // 1 during CheckAll, so that only one thread checks at a time
    private int _watching; // 1 while the watch loop runs
    private int _begunBefore; // number of batches at the last check

    /// <summary>
    /// Whether the monitor checks all workers about every 10 ms while batches run. Otherwise, its owner must call <see cref="CheckAll"/>.
    /// </summary>
    public bool ChecksItself { get; set; }

    /// <summary>False in a test cluster, which has no sockets. Its many nodes then spend less time on checks.</summary>
    public bool HasReadingThreads { get; init; } = true;

    /// <summary>Measures how long a batch takes.</summary>
    public TimeProvider Clock => clock;

    /// <summary>The current thread's worker, which all nodes of the process share; null if the thread has none yet.</summary>
    public static BatchWorker? OfThisThread => _ofThisThread;

    /// <summary>Returns the current thread's worker, and creates the worker if necessary.</summary>
    public static BatchWorker WorkerOfThisThread() => _ofThisThread ??= new BatchWorker(Thread.CurrentThread);

    /// <summary>Called when this thread starts to run a batch.</summary>
    public BatchWorker Begin(ReadBatch batch)
    {
        var worker = WorkerOfThisThread();
        if (worker.MonitorId != _id)
        {
            worker.MonitorId = _id; // several nodes in one process share their threads
            ImmutableInterlocked.Update(ref _workers, static (all, one) => all.Contains(one) ? all : all.Add(one), worker);
        }

        worker.Begin(batch);
        Interlocked.MemoryBarrier(); // a watch that is ending must see this batch, or this thread must see that the watch has ended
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

    /// <summary>Returns whether a batch is running, or has run since the previous call.</summary>
    private bool HasWork()
    {
        var (begun, isAnyRunning) = (0, false);
        foreach (var worker in _workers)
        {
            // A thread that works for another node of the process must not keep the monitor of a stopped node running.
            if (worker.MonitorId == _id)
            {
                begun += worker.Begun;
                isAnyRunning |= worker.Batch is not null;
            }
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
            else if (worker.MonitorId == _id && worker.ChecksWithoutProgress() is StalledAfter && worker.Batch is { } batch)
            {
                Help(batch);
            }
        }
    }

    /// <summary>
    /// If a reading thread is stuck in a batch, hands its connection to another thread, and performs its postponed writes. The peer's pings
    /// must be answered, and other requests must not wait for the batch.
    /// </summary>
    private void ReplaceBusyReaders()
    {
        foreach (var worker in _workers)
        {
            if (worker.MonitorId == _id && worker.IsStillThere() && worker.Batch is { } batch)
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
        using var tracked = batch.Tracker?.Enter();
        for (var i = 0; i < HelpersEach && !batch.IsAllTaken; i++)
        {
            if (!batch.TryQueueHelper())
            {
                WorkPool.Queue(batch, preferLocal: false);
            }
        }

        batch.Kick(); // sends the replies of the pieces that ran before the blocked piece
    }

    private sealed class Watch(BlockedBatchMonitor monitor) : IThreadPoolWorkItem
    {
        private const int PollsPerCheck = 5;

        private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
        private static readonly TimeSpan PauseWithoutReaders = TimeSpan.FromMilliseconds(20);
        private static readonly ManualResetEvent Never = new(initialState: false);

        public void Execute()
        {
            var (polls, pause) = monitor.HasReadingThreads ? (PollsPerCheck, Pause) : (1, PauseWithoutReaders);
            do
            {
                // The watch ends after one check without work. The next batch starts it again, which costs less than polling for that batch.
                do
                {
                    for (var poll = 0; poll < polls; poll++)
                    {
                        Never.WaitOne(pause);
                        monitor.ReplaceBusyReaders();
                    }

                    monitor.CheckAll();
                }
                while (monitor.HasWork());

                Interlocked.Exchange(ref monitor._watching, 0);
            }
            while (monitor.HasWork() && Interlocked.Exchange(ref monitor._watching, 1) == 0); // a batch began during the reset
        }
    }
}
