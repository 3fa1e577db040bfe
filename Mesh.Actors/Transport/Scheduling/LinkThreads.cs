using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Dedicated threads for blocking work, such as waiting for the bytes of one connection and running the handlers of its requests.
/// Thread-safe.
/// </summary>
/// <remarks>
/// With asynchronous socket I/O, each message wakes two more threads: the runtime's thread that polls all sockets, and the pool thread that
/// reads. A dedicated thread needs neither, and keeps working when all pool threads are blocked.
/// </remarks>
internal static class LinkThreads
{
    /// <summary>With this many threads, further handlers that block have to use the thread pool.</summary>
    private const int MaxForHandlers = 256;

    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(30);
    private static readonly Lock Gate = new();
    private static readonly List<Worker> Idle = []; // guarded by Gate; the most recently used thread is reused first
    private static int _count;

    /// <summary>Runs work that may block its thread. Returns false if the limit of threads is reached.</summary>
    public static bool TryRun(IThreadPoolWorkItem work)
    {
        if (WorkPool.IsSimulated || WorkTracker.Current is not null || Volatile.Read(ref _count) >= MaxForHandlers)
        {
            return false;
        }

        Run(work);
        return true;
    }

    /// <summary>Runs work on an idle thread or on a new thread, regardless of the limit.</summary>
    public static void Run(IThreadPoolWorkItem work)
    {
        Worker? worker = null;
        lock (Gate)
        {
            if (Idle.Count > 0)
            {
                worker = Idle[^1];
                Idle.RemoveAt(Idle.Count - 1);
            }
        }

        if (worker is null)
        {
            new Worker(work).Start();
        }
        else
        {
            worker.Call(work);
        }
    }

    private sealed class Worker(IThreadPoolWorkItem first) : IDisposable
    {
        private readonly AutoResetEvent _called = new(initialState: false);
        private IThreadPoolWorkItem _work = first;

        public void Start()
        {
            Interlocked.Increment(ref _count);
            new Thread(RunAll) { IsBackground = true, Name = "mesh link" }.UnsafeStart();
        }

        public void Call(IThreadPoolWorkItem work)
        {
            _work = work;
            _called.Set();
        }

        public void Dispose() => _called.Dispose();

        private void RunAll()
        {
            do
            {
                WorkPool.Run(static work => ((IThreadPoolWorkItem)work!).Execute(), _work);
                _work = null!; // an idle thread must not keep a connection alive
            }
            while (IsCalledAgain());

            Interlocked.Decrement(ref _count);
            Dispose();
        }

        private bool IsCalledAgain()
        {
            lock (Gate)
            {
                Idle.Add(this);
            }

            if (_called.WaitOne(KeptFor))
            {
                return true;
            }

            lock (Gate)
            {
                if (Idle.Remove(this))
                {
                    return false;
                }
            }

            return _called.WaitOne(); // Run has removed this worker from the list, and is about to signal it
        }
    }
}
