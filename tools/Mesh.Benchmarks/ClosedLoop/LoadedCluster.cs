using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Runs closed loops against a cluster from one of its processes.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="caller">The process that sends the requests.</param>
internal sealed class LoadedCluster(ContenderCluster cluster, NodeProcess caller)
{
    /// <summary>The JIT compiler is quiet if it runs for at most this share of a pass, in all processes together.</summary>
    /// <remarks>The compiler never stops completely, because the methods of periodic background work become hot one by one.</remarks>
    private const double QuietShare = 0.03;

    /// <summary>One pass is not enough, because the compiler pauses between its tiers.</summary>
    private const int QuietPasses = 2;

    /// <summary>How long a load with a database runs before its rate counts.</summary>
    /// <remarks>The first replies can take a tenth of a second, and Mesh needs up to 64 transactions to adapt to a new latency.</remarks>
    private const double LeadInSeconds = 0.3;

    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(30);

    private int _coldLoops;
    private KeySlice _keys = KeySlice.All;

    /// <summary>
    /// Runs the loads until the JIT compiler is quiet in all clusters. The clusters take turns, because a process postpones its
    /// optimizations while it is idle, and would otherwise make them during a measurement.
    /// </summary>
    /// <returns>The compiler's share of the last pass, for each cluster.</returns>
    internal static async Task<double[]> WarmUpAsync(
        IReadOnlyList<LoadedCluster> clusters, IEnumerable<Cell> cells, Plan plan, CancellationToken cancellationToken)
    {
        // The largest load is first, because the compiler optimizes for what it sees first. Latency does not change which code runs.
        Cell[] loads = [.. cells.DistinctBy(cell => (cell.InFlight, cell.IsCold)).OrderByDescending(cell => cell.InFlight)];
        var shares = new double[clusters.Count];
        for (var (pass, quiet) = (0, 0); pass < plan.MaxWarmUpPasses && quiet < QuietPasses; pass++)
        {
            for (var index = 0; index < clusters.Count; index++)
            {
                shares[index] = await clusters[index].RunPassAsync(loads, plan.WarmUpSeconds, cancellationToken);
            }

            quiet = shares.Max() <= QuietShare ? quiet + 1 : 0;
        }

        return shares;
    }

    /// <summary>Limits later loads to some keys. A single key is one that the caller's node does not own.</summary>
    internal async Task ChooseKeysAsync(int count, CancellationToken cancellationToken)
    {
        var first = count == 1 ? (await caller.AskAsync<RemoteKey>(new FindRemoteKey(), Slack).WaitAsync(cancellationToken)).Index : 0;
        _keys = new(first, count);
    }

    /// <summary>Sends one request to each key of the workload, so that all keys are in memory.</summary>
    internal Task LoadKeysAsync(CancellationToken cancellationToken) =>
        caller.AskAsync<NodeHasFinished>(new LoadKeys(_keys), TimeSpan.FromMinutes(3)).WaitAsync(cancellationToken);

    /// <summary>Switches metrics and traces on or off in all nodes.</summary>
    internal Task SwitchTelemetryAsync(bool isOn, CancellationToken cancellationToken) =>
        cluster.AskAllAsync<NodeHasFinished>(new SwitchTelemetry(isOn), Slack).WaitAsync(cancellationToken);

    /// <summary>Runs one load, and returns its figures.</summary>
    internal async Task<LoopFigures> MeasureAsync(Cell cell, double seconds, CancellationToken cancellationToken)
    {
        if (cell.LatencyMilliseconds is { } latency)
        {
            BenchmarkServer.SetLatency(TimeSpan.FromMilliseconds(latency));
        }

        var command = new RunClosedLoop(cell.InFlight, seconds, [.. cluster.Nodes.Select(node => node.Id)], caller.Id)
        {
            Keys = _keys,
            LeadInSeconds = cell.LatencyMilliseconds is null ? 0 : LeadInSeconds,
            ColdKeyPrefix = cell.IsCold ? $"cold-{++_coldLoops}" : null,
            DatabaseProcess = BenchmarkServer.ProcessId,
        };
        var jitSeconds = await GetJitSecondsAsync(cancellationToken);
        var figures = await caller.AskAsync<LoopFigures>(command, TimeSpan.FromSeconds(seconds) + Plan.Timeout + Slack)
            .WaitAsync(cancellationToken);
        return figures with { JitShare = (await GetJitSecondsAsync(cancellationToken) - jitSeconds) / (command.LeadInSeconds + seconds) };
    }

    /// <summary>Runs each load once, and returns the JIT compiler's share of the time.</summary>
    private async Task<double> RunPassAsync(Cell[] loads, double seconds, CancellationToken cancellationToken)
    {
        var shares = 0.0;
        foreach (var load in loads)
        {
            shares += (await MeasureAsync(load, seconds, cancellationToken)).JitShare;
        }

        return shares / loads.Length;
    }

    private async Task<double> GetJitSecondsAsync(CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(cluster.Nodes.Append(caller).Distinct()
            .Select(node => node.AskAsync<CompiledMethods>(new CountCompiled(), Slack).WaitAsync(cancellationToken)));
        return answers.Sum(answer => answer.Seconds);
    }
}
