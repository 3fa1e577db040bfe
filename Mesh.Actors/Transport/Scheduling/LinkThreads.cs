using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Threads for work that blocks: they wait for the bytes of one connection each, and run the handlers of what arrives. Thread-safe.
/// </summary>
/// <remarks>
/// When a pool thread awaits a socket, two more threads wake for each message: the one that polls all sockets, and the one that reads.
/// Dedicated threads need neither, and keep working when all pool threads are blocked.
/// </remarks>
internal static class LinkThreads
{
    /// <summary>Beyond this, handlers that block their threads have to share those of the pool.</summary>
    private const int MaxForHandlers = 256;

    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(30);
    private static readonly Lock Gate = new();
    private static readonly List<Worker> Idle = []; // the last one that became idle is the first one to be used
    private static int _count;

    /// <summary>Runs work that may block its thread; false if there are too many of them.</summary>
    public static bool TryRun(IThreadPoolWorkItem work)
    {
        if (WorkPool.IsSimulated || Volatile.Read(ref _count) >= MaxForHandlers)
        {
            return false;
        }

        Run(work);
        return true;
    }

    /// <summary>Runs work on a thread that has nothing else to do, or on a new one.</summary>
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
                _work = null!; // an idle thread keeps no connection alive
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

            return _called.WaitOne(); // it has just been given work
        }
    }
}
