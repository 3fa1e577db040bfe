namespace Mesh.TestKit.Time;

/// <summary>Blocks until a cluster has nothing to do, except to wait for the test, for its clock, or for something outside Mesh.</summary>
/// <remarks>Mesh's own work is counted. Only code that the kit cannot follow has time limits, and the log names what has exceeded one.</remarks>
/// <param name="work">The work of the cluster.</param>
/// <param name="isStoreBusy">Returns whether a node waits for its store.</param>
/// <param name="log">Writes to the test's log.</param>
internal sealed class QuietWait(PendingWork work, Func<bool> isStoreBusy, Action<string> log)
{
    /// <summary>How long a thread can stay blocked while nothing else runs. It may wait for the test.</summary>
    public static readonly TimeSpan BlockedLimit = TimeSpan.FromSeconds(1);

    /// <summary>How long the database or a task can be busy while no method begins. The database may be down, and the task endless.</summary>
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(5);

    /// <summary>By how much all waits for code outside Mesh can together exceed the grace. Such code may poll for ever.</summary>
    private static readonly TimeSpan IdleMargin = TimeSpan.FromSeconds(2);

    /// <summary>If this thread was suspended for longer, the awaited code probably was too.</summary>
    private static readonly TimeSpan MaxRoundTime = TimeSpan.FromMilliseconds(20);

    private TimeSpan _stalled;
    private TimeSpan _idle;
    private long _methodsBegun;

    /// <summary>Gives everything that has exceeded its limit another grace, because the test may have released it since.</summary>
    public void Renew(TimeSpan grace)
    {
        _stalled = TimeSpan.Zero;
        work.Methods.RenewGrace();
        foreach (var item in work.Read(TimeSpan.Zero).Blocked.Where(item => item.Waited > BlockedLimit - grace))
        {
            item.Waited = BlockedLimit - grace;
        }
    }

    /// <summary>Begins a series of waits that share one <see cref="IdleMargin"/>.</summary>
    public void BeginSeries() => _idle = TimeSpan.Zero;

    /// <summary>Waits, and returns false if work is still running after the timeout.</summary>
    /// <param name="timeout">The limit in real time.</param>
    /// <param name="grace">How long a method can await something outside Mesh.</param>
    /// <param name="awaitsBlockedKeys">Whether <see cref="BlockedLimit"/> is ignored for the threads of keys and actors.</param>
    public bool Wait(TimeSpan timeout, MethodGrace grace, bool awaitsBlockedKeys = false) => PoolItem.RunExempt(() =>
    {
        var began = TimeProvider.System.GetTimestamp();
        var (elapsed, round, spin) = (TimeSpan.Zero, TimeSpan.Zero, default(SpinWait));
        while (!IsQuiet(round < MaxRoundTime ? round : MaxRoundTime, grace, awaitsBlockedKeys))
        {
            if (elapsed > timeout)
            {
                return false;
            }

            spin.SpinOnce(sleep1Threshold: 10);
            round = TimeProvider.System.GetElapsedTime(began) - elapsed;
            elapsed += round;
        }

        return true;
    });

    private bool IsQuiet(TimeSpan round, MethodGrace grace, bool awaitsBlockedKeys)
    {
        var version = work.Version;
        var count = work.Read(round);
        if (count.HasRequired || (awaitsBlockedKeys && count.Blocked.Any(item => item.IsRequired)))
        {
            return false;
        }

        if (count.HasRunnable || isStoreBusy())
        {
            return HasStalled(round);
        }

        _stalled = TimeSpan.Zero;

        // An answer of the database, or of something outside Mesh, may start work during these checks.
        return !AwaitsOutside(count.Blocked, round, grace) && work.Version == version;
    }

    private bool AwaitsOutside(PoolItem[] blocked, TimeSpan round, MethodGrace grace)
    {
        if (_idle - IdleMargin >= grace.Outside)
        {
            return false;
        }

        var awaitsThreads = AwaitsThreads(blocked, round);
        if (!AwaitsMethods(round, grace) && !awaitsThreads)
        {
            return false;
        }

        _idle += round;
        if (_idle - IdleMargin >= grace.Outside)
        {
            log("The test continues, although services keep waiting for something outside Mesh. To wait longer, raise "
                + $"MeshTestOptions.Grace. Running methods: {work.Methods}.");
        }

        return true;
    }

    private bool HasStalled(TimeSpan round)
    {
        var begun = work.Methods.Begun;
        var before = begun == _methodsBegun ? _stalled : TimeSpan.Zero;
        (_methodsBegun, _stalled) = (begun, before + round);
        if (before < StallLimit && _stalled >= StallLimit)
        {
            log($"The test continues, although the database or a task has been busy for {StallLimit.TotalSeconds} s. Check for a lock, "
                + $"an open transaction or an endless loop. Running methods: {work.Methods}.");
        }

        return _stalled >= StallLimit;
    }

    private bool AwaitsThreads(PoolItem[] blocked, TimeSpan round)
    {
        var awaited = Array.FindAll(blocked, item => item.Waited < BlockedLimit);
        Array.ForEach(awaited, item => item.Waited += round);
        if (awaited.Any(item => item.Waited >= BlockedLimit))
        {
            log($"The test continues, although a service is still running after {BlockedLimit.TotalSeconds} s. The service may be "
                + $"blocking its thread. Running methods: {work.Methods}.");
        }

        return awaited.Length > 0;
    }

    private bool AwaitsMethods(TimeSpan round, MethodGrace grace)
    {
        var awaited = work.Methods.All.Where(method => method.Waited < grace.Of(method)).ToArray();
        foreach (var method in awaited)
        {
            method.Waited += round;
            if (method.Waited >= grace.Outside && method is { AwaitsOutside: true, IsReported: false })
            {
                method.IsReported = true;
                log($"The test continues, although {method} has awaited something outside Mesh for {grace.Outside.TotalMilliseconds} ms. "
                    + "For I/O, raise MeshTestOptions.Grace. For a delay, use the TimeProvider that the cluster has put into the container.");
            }
        }

        return awaited.Length > 0;
    }
}

/// <summary>How long a wait allows for a method that no thread runs.</summary>
/// <param name="Outside">For a method that awaits something outside Mesh.</param>
/// <param name="BesideMesh">For background work that awaits the test's clock or a call. With <c>Task.WhenAny</c>, it may await I/O too.</param>
internal readonly record struct MethodGrace(TimeSpan Outside, TimeSpan BesideMesh = default)
{
    /// <remarks>A call that sleeps gets no time, because real time counts toward the deadlines of calls.</remarks>
    public TimeSpan Of(RunningMethods.Method method) => method.AwaitsOutside ? Outside : method.IsBackground ? BesideMesh : TimeSpan.Zero;
}
