using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;

namespace Mesh.TestKit;

/// <summary>Waits for the work of a test cluster, and advances the cluster clock. Every wait has a timeout in real time.</summary>
internal sealed class ClusterWaits : IDisposable
{
    /// <summary>The cluster time that is allowed for a change of membership, which needs about 15 s.</summary>
    private static readonly TimeSpan LongestChange = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long the clock waits, in real time, for the work that its timers have triggered. A service may block its thread.
    /// </summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long due work may show no progress on SQLite or PostgreSQL. Between two operations of such a store, the work runs on threads
    /// that are not counted, and a busy machine can leave those threads waiting.
    /// </summary>
    private static readonly TimeSpan ExternalStoreSilence = TimeSpan.FromMilliseconds(500);

    private readonly PendingWork _work;
    private readonly ClusterLog _log;
    private readonly TimeSpan _timeout;
    private readonly NodeLife _life = new();
    private readonly NodeTime? _testTime;
    private readonly ClusterRun _run;

    public ClusterWaits(TimeProvider clock, PendingWork work, ClusterLog log, TimeSpan timeout)
    {
        _work = work;
        _log = log;
        _timeout = timeout;
        ClusterTime = new ClusterTime(clock.GetUtcNow());
        _run = new ClusterRun(ClusterTime, work);
        _testTime = ClusterClocks.RunsInRealTime(clock) ? null : new NodeTime(clock, _life, WaitForServices);
        Clocks = new ClusterClocks(_testTime ?? clock, ClusterTime);
    }

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    public ClusterTime ClusterTime { get; }

    /// <summary>The clocks for the nodes. A timer of the test's clock waits for the work that it triggers.</summary>
    public ClusterClocks Clocks { get; }

    /// <summary>Waits until all work has finished, or is waiting for a timer or for the test.</summary>
    /// <param name="awaitsExternalStore">Whether to wait longer for due work that shows no progress.</param>
    public async Task SettleAsync(bool awaitsExternalStore)
    {
        if (!await Task.Run(() => WaitUntilSettled(awaitsExternalStore)).ConfigureAwait(false))
        {
            throw CreateTimeout("Settle was waiting for all work to finish, but a service still runs. It may block its thread.");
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
        $"{problem} The time limit is {_timeout} (MeshTestOptions.Timeout).{Environment.NewLine}"
        + $"The nodes' last log lines:{Environment.NewLine}{_log.Last}");

    public void Dispose()
    {
        _life.End();
        _run.Dispose();
    }

    private async Task AdvanceUntilAsync(Func<string?> describePending, string change, TimeSpan maxClusterTime)
    {
        if (await _run.RunUntilAsync(describePending, maxClusterTime, _timeout).ConfigureAwait(false) is { } pending)
        {
            throw CreateTimeout($"The cluster has not settled after {change}. {pending}");
        }
    }

    /// <summary>
    /// Waits for timers, and then for work. A node's thread may still be firing the timers of the last advance, with no work queued between
    /// two timers.
    /// </summary>
    private bool WaitUntilSettled(bool awaitsExternalStore) =>
        SpinWait.SpinUntil(() => _testTime is not { IsSettingTimer: true }, _timeout)
        && _work.WaitUntilQuiet(_timeout, awaitsExternalStore ? ExternalStoreSilence : null);

    /// <summary>Called when the test's clock has fired a timer.</summary>
    private void WaitForServices()
    {
        if (!_work.WaitUntilQuiet(SettleTimeout))
        {
            _log.Add(
                $"The test's clock continues, although a service is still running after {SettleTimeout.TotalSeconds} s. The service may be "
                + "blocking its thread.");
        }
    }
}
