using Mesh.Background;
using Mesh.Primitives;
using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;

namespace Mesh.TestKit;

/// <summary>Waits for the work of a test cluster, and advances the cluster clock. Every wait has a timeout in real time.</summary>
internal sealed class ClusterWaits : IDisposable
{
    private const int MaxSweeps = 100;

    /// <summary>The cluster time that is allowed for a change of membership, which needs about 15 s.</summary>
    private static readonly TimeSpan LongestChange = TimeSpan.FromMinutes(1);

    private readonly TimeProvider _clock;
    private readonly PendingWork _work;
    private readonly ClusterLog _log;
    private readonly MeshTestOptions _options;
    private readonly Func<IEnumerable<MeshTestNode>> _getNodes;
    private readonly NodeLife _life = new();
    private readonly QuietWait _quiet;
    private readonly ClusterRun _run;
    private long _sweptAt; // a timestamp of the test's clock
    private volatile bool _isNeverQuiet;

    public ClusterWaits(TimeProvider clock, PendingWork work, ClusterLog log, MeshTestOptions options, Func<IEnumerable<MeshTestNode>> getNodes)
    {
        (_work, _log, _options, _getNodes) = (work, log, options, getNodes);
        _clock = ClusterClocks.RunsInRealTime(clock) ? clock : new TestTime(clock, _life, WaitAfterTimer);
        _quiet = new QuietWait(work, () => getNodes().Any(node => node.IsStoreBusy), log.Add);
        ClusterTime = new ClusterTime(clock.GetUtcNow());
        _run = new ClusterRun(ClusterTime, timeout => _quiet.Wait(timeout, new(Grace)));

        // A real timer reads the test's clock, and may then fire that clock's timers, so its thread must already be counted.
        Clocks = new ClusterClocks(_clock, ClusterTime, new NodeTime(TimeProvider.System, _life, work));
        if (!work.IsExact)
        {
            log.Add("Waits can end too early, because .NET does not report the thread pool's work. Set EventSourceSupport to true.");
        }
    }

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    public ClusterTime ClusterTime { get; }

    /// <summary>The clocks for the nodes. A timer of the test's clock waits for the work that it triggers.</summary>
    public ClusterClocks Clocks { get; }

    public RunningMethods Methods => _work.Methods;

    /// <summary>The number of commits of all nodes.</summary>
    public long Commits => _getNodes().Sum(node => node.Commits);

    /// <inheritdoc cref="MeshTestOptions.Grace"/>
    public TimeSpan Grace => _options.Grace ?? TimeSpan.FromMilliseconds(HasDatabase ? 500 : 100);

    private bool HasDatabase => _getNodes().Any(node => node.ExternalStore is not null);

    /// <summary>Waits until all work has finished, or is waiting for a timer or for the test.</summary>
    /// <param name="renewsGrace">Whether the test has run since the last wait, and may have released a method.</param>
    /// <param name="awaitsBlockedKeys">Whether a method that blocks the thread of its key fails the wait.</param>
    /// <param name="minGrace">Extends the <see cref="Grace"/>.</param>
    /// <param name="hasShortGrace">Whether background work that awaits the test's clock or a call gets a short grace too.</param>
    public async Task SettleAsync(bool renewsGrace = true, bool awaitsBlockedKeys = true, TimeSpan minGrace = default, bool hasShortGrace = false)
    {
        var shortGrace = hasShortGrace ? TimeSpan.FromMilliseconds(HasDatabase ? 500 : 50) : TimeSpan.Zero;
        var grace = new MethodGrace(minGrace > Grace ? minGrace : Grace, shortGrace < Grace ? shortGrace : Grace);
        if (renewsGrace)
        {
            _quiet.Renew(Grace);
        }

        // The pool's shared queue is in order, so the wait begins after the continuations that the test has queued there.
        var settling = Task.Factory.StartNew(
            () => PoolItem.RunExempt(() => RunDueWork(_options.Timeout, grace, awaitsBlockedKeys)),
            CancellationToken.None,
            TaskCreationOptions.PreferFairness | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default);
        if (!await settling.ConfigureAwait(false))
        {
            throw CreateTimeout(
                "The cluster did not settle, because a service still runs. It may block its thread, keep causing work, or "
                + $"have a large backlog. Running methods: {_work.Methods}.");
        }
    }

    /// <summary>Runs a new cluster's first sweep, which wakes every receiver. Inside a later wait, it would hide a lost notification.</summary>
    public Task SweepFirstAsync()
    {
        Sweep();
        return AdvanceAsync(TimeSpan.Zero);
    }

    /// <summary>Lets the nodes search for due work now, instead of in their next round.</summary>
    private void Sweep()
    {
        Volatile.Write(ref _sweptAt, _clock.GetTimestamp());
        (var wakesAllMail, _work.HasStrandedMail) = (_work.HasStrandedMail, false);
        using var scope = _work.Enter();
        foreach (var sweep in _getNodes().Select(node => node.Sweep).OfType<MailSweep>())
        {
            WorkPool.Queue(sweep.SweepNow, wakesAllMail, preferLocal: false);
        }
    }

    /// <summary>Advances the cluster clock by a given time.</summary>
    public Task AdvanceAsync(TimeSpan time)
    {
        var end = ClusterTime.Elapsed + time;
        return AdvanceUntilAsync(DescribeRemainingTime, $"Pass({time})", time);

        string? DescribeRemainingTime() => ClusterTime.Elapsed >= end
            ? null
            : $"The cluster's clock still has to advance by {end - ClusterTime.Elapsed}. "
                + "A service that blocks its thread slows the clock down.";
    }

    /// <summary>Advances the cluster clock until a change is complete.</summary>
    /// <param name="describePending">Returns what the cluster still waits for, or null when the change is complete.</param>
    /// <param name="change">The name of the change, for the timeout's message.</param>
    public Task AdvanceUntilAsync(Func<string?> describePending, string change) =>
        AdvanceUntilAsync(describePending, change, LongestChange);

    public TimeoutException CreateTimeout(string problem) => new(
        $"{problem} The time limit is {_options.Timeout} (MeshTestOptions.Timeout).{Environment.NewLine}"
        + $"The nodes' last log lines:{Environment.NewLine}{_log.Last}");

    public void Dispose()
    {
        _life.End();
        _run.Dispose();
    }

    private async Task AdvanceUntilAsync(Func<string?> describePending, string change, TimeSpan maxClusterTime)
    {
        if (await _run.RunUntilAsync(describePending, maxClusterTime, _options.Timeout).ConfigureAwait(false) is { } pending)
        {
            throw CreateTimeout($"The cluster has not settled after {change}. {pending}");
        }
    }

    /// <summary>Waits and sweeps until a sweep causes no commit, because each commit can store work that is already due.</summary>
    private bool RunDueWork(TimeSpan timeout, MethodGrace grace, bool awaitsBlockedKeys)
    {
        var began = TimeProvider.System.GetTimestamp();
        SpinWait.SpinUntil(() => !_getNodes().Any(node => node.IsCheckingStore), timeout);
        _quiet.BeginSeries();
        for (var (commits, sweeps) = (-1L, 0); _quiet.Wait(timeout - TimeProvider.System.GetElapsedTime(began), grace, awaitsBlockedKeys); sweeps++)
        {
            if (commits == Commits)
            {
                return true;
            }

            if (sweeps == MaxSweeps)
            {
                _log.Add($"The test continues, although work was due again after {MaxSweeps} searches. Check for a reminder without a delay.");
                return true;
            }

            commits = Commits;
            Sweep();
        }

        return false;
    }

    /// <summary>Called when the test has moved its clock, after each timer. A cluster under constant load gets the full timeout only once.</summary>
    private void WaitAfterTimer()
    {
        var timeout = _isNeverQuiet ? QuietWait.BlockedLimit : _options.Timeout;
        var hasSwept = Volatile.Read(ref _sweptAt) == _clock.GetTimestamp();
        if (!hasSwept && !ClockDriver.IsMoving)
        {
            _work.Methods.RenewGrace(); // the test may have released a method before it moved the clock
        }

        _isNeverQuiet = !(hasSwept ? _quiet.Wait(timeout, new(Grace)) : RunDueWork(timeout, new(Grace), awaitsBlockedKeys: false));
        if (_isNeverQuiet)
        {
            _log.Add($"The test's clock continues, although work is still running after {timeout}. Running methods: {_work.Methods}.");
        }
    }
}
