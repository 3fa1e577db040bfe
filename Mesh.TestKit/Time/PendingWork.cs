using System.Runtime;

namespace Mesh.TestKit.Time;

/// <summary>
/// Counts the work of a cluster that is queued or runs: messages to actors, and bytes between nodes. A test can wait for its end instead
/// of sleeping. Thread-safe.
/// </summary>
internal sealed class PendingWork
{
    /// <summary>
    /// Code of services also continues on the thread pool without being counted. It is queued before these rounds, and has begun after
    /// them.
    /// </summary>
    private const int QuietRounds = 2;

    /// <summary>
    /// The number of rounds while more work is expected, counted from when .NET last compiled a method. The thread that brings the work may
    /// get no processor time, or run its code for the first time, while others do these rounds.
    /// </summary>
    private const int ExpectingRounds = 500;

    /// <summary>The minimum real time for those rounds: on a busy machine, other threads may wait this long to be scheduled.</summary>
    private static readonly TimeSpan MinExpectingTime = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long to wait at most, in real time, for what is expected: a message may wait for the test's clock, as its service does.
    /// </summary>
    private static readonly TimeSpan MostExpected = TimeSpan.FromSeconds(1);

    /// <summary>Replaces <see cref="MostExpected"/> once <see cref="IsProgressing"/> was true. A database may be slow, or down.</summary>
    private static readonly TimeSpan MostExpectedWithProgress = TimeSpan.FromSeconds(5);

    [ThreadStatic]
    private static PendingWork? _counter; // counts the item that this thread runs

    private long _begun;
    private long _ended;

    /// <summary>Whether more work is known to come without the test's help.</summary>
    public Func<bool> IsMoreExpected { get; set; } = static () => false;

    /// <summary>Whether work that is not counted makes progress. Expected work is awaited for longer then.</summary>
    public Func<bool> IsProgressing { get; set; } = static () => false;

    /// <summary>The number of items that have been queued.</summary>
    public long Begun => Volatile.Read(ref _begun);

    /// <summary>Runs an item on the thread pool, and counts it until it has ended.</summary>
    public void Queue(IThreadPoolWorkItem item)
    {
        Interlocked.Increment(ref _begun);
        ThreadPool.UnsafeQueueUserWorkItem(new Counted(this, item), preferLocal: false);
    }

    /// <summary>Waits until nothing is left to do but to wait: for a timer, or for something that only the test can cause.</summary>
    /// <param name="timeout">How long it waits at most, in real time.</param>
    /// <param name="minExpectingTime">Replaces <see cref="MinExpectingTime"/>.</param>
    /// <returns>False if there was still work to do.</returns>
    /// <remarks>The caller may continue on a thread that brought it a reply, and its own work can't end before this method does.</remarks>
    public bool WaitUntilQuiet(TimeSpan timeout, TimeSpan? minExpectingTime = null) =>
        RunUncounted(_counter is null ? null : this, () => WaitUntilAllEnded(timeout, minExpectingTime ?? MinExpectingTime));

    /// <summary>Blocks this thread until a task has ended. Meanwhile, the thread's item does not count as running.</summary>
    public static void Block(Task task) => RunUncounted(_counter, () => task.Wait(Timeout.InfiniteTimeSpan));

    private static bool RunUncounted(PendingWork? work, Func<bool> wait)
    {
        if (work is null)
        {
            return wait();
        }

        Interlocked.Increment(ref work._ended);
        try
        {
            return wait();
        }
        finally
        {
            Interlocked.Increment(ref work._begun);
        }
    }

    private bool WaitUntilAllEnded(TimeSpan timeout, TimeSpan minExpectingTime)
    {
        var began = TimeProvider.System.GetTimestamp();
        var spin = default(SpinWait);
        var compiled = 0L;
        var quietSince = TimeSpan.Zero;
        var mostExpected = MostExpected;
        for (var (rounds, before) = (0, -1L);
            rounds < QuietRounds
            || ((rounds < ExpectingRounds || TimeProvider.System.GetElapsedTime(began) - quietSince < minExpectingTime)
                && IsMoreExpected())
            || Begun != before;) // the expected work may have ended just now, and queued further work
        {
            var waited = TimeProvider.System.GetElapsedTime(began);
            if (rounds >= QuietRounds && waited > mostExpected)
            {
                return true;
            }

            if (waited > timeout)
            {
                return false;
            }

            var ended = Volatile.Read(ref _ended); // first: work that begins in between makes the counts differ
            if (ended != Volatile.Read(ref _begun))
            {
                (rounds, before, quietSince) = (0, -1, waited);
                spin.SpinOnce();
                continue;
            }

            var methods = JitInfo.GetCompiledMethodCount();
            var isProgressing = IsProgressing();
            mostExpected = isProgressing ? MostExpectedWithProgress : mostExpected;
            isProgressing |= methods != compiled;
            quietSince = ended != before || isProgressing ? waited : quietSince;
            rounds = ended != before ? 0 : isProgressing ? Math.Min(rounds + 1, QuietRounds) : rounds + 1;
            (before, compiled) = (ended, methods);
            PassThreadPool(timeout);
        }

        return true;
    }

    /// <summary>
    /// Waits until the thread pool has started all work that is queued now. Each pool thread also has a local queue, from which others
    /// steal last: if this is such a thread, it can't run what it has queued, and others take that in order.
    /// </summary>
    private static void PassThreadPool(TimeSpan timeout)
    {
        using var passed = new CountdownEvent(2);
        ThreadPool.UnsafeQueueUserWorkItem(Signal, passed, preferLocal: true);
        ThreadPool.UnsafeQueueUserWorkItem(Signal, passed, preferLocal: false);
        passed.Wait(timeout);
    }

    private static void Signal(CountdownEvent passed)
    {
        try
        {
            passed.Signal();
        }
        catch (ObjectDisposedException)
        {
            // nobody waits any more
        }
    }

    private sealed class Counted(PendingWork work, IThreadPoolWorkItem item) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            _counter = work;
            try
            {
                item.Execute();
            }
            finally
            {
                _counter = null;
                Interlocked.Increment(ref work._ended);
            }
        }
    }
}
