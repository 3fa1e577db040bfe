using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Runs closed loops against a cluster from one of its processes.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="caller">The process that sends the requests.</param>
internal sealed class LoadedCluster(ContenderCluster cluster, NodeProcess caller)
{
    /// <summary>The JIT compiler is quiet if it compiles at most this many methods in a pass, in all processes together.</summary>
    internal const int QuietMethods = 20;

    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(30);

    private long _compiledMethods;
    private int _coldLoops;
    private KeySlice _keys = KeySlice.All;

    /// <summary>
    /// Runs the loads until the JIT compiler is quiet in all clusters. The clusters take turns, because a process postpones its
    /// optimizations while it is idle, and would otherwise make them during a measurement.
    /// </summary>
    /// <returns>How many methods each cluster compiled in the last pass.</returns>
    internal static async Task<long[]> WarmUpAsync(
        IReadOnlyList<LoadedCluster> clusters, IEnumerable<Cell> cells, Plan plan, CancellationToken cancellationToken)
    {
        // The largest load is first, because the compiler optimizes for what it sees first. Latency does not change which code runs.
        Cell[] loads = [.. cells.DistinctBy(cell => (cell.InFlight, cell.IsCold)).OrderByDescending(cell => cell.InFlight)];
        var compiled = new long[clusters.Count];
        for (var pass = 0; pass < plan.MaxWarmUpPasses; pass++)
        {
            for (var index = 0; index < clusters.Count; index++)
            {
                compiled[index] = await clusters[index].RunPassAsync(loads, plan.WarmUpSeconds, cancellationToken);
            }

            if (compiled.Max() <= QuietMethods)
            {
                break;
            }
        }

        return compiled;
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
    internal Task<LoopFigures> MeasureAsync(Cell cell, double seconds, CancellationToken cancellationToken)
    {
        if (cell.LatencyMilliseconds is { } latency)
        {
            PostgresServer.SetLatency(TimeSpan.FromMilliseconds(latency));
        }

        var command = new RunClosedLoop(cell.InFlight, seconds, [.. cluster.Nodes.Select(node => node.Id)], caller.Id)
        {
            Keys = _keys,
            ColdKeyPrefix = cell.IsCold ? $"cold-{++_coldLoops}" : null,
            DatabaseProcess = PostgresServer.ProcessId,
        };
        return caller.AskAsync<LoopFigures>(command, TimeSpan.FromSeconds(seconds) + Plan.Timeout + Slack).WaitAsync(cancellationToken);
    }

    /// <summary>Runs each load once, and returns how many methods were compiled since the previous pass.</summary>
    private async Task<long> RunPassAsync(Cell[] loads, double seconds, CancellationToken cancellationToken)
    {
        foreach (var load in loads)
        {
            await MeasureAsync(load, seconds, cancellationToken);
        }

        var counts = await Task.WhenAll(cluster.Nodes.Append(caller).Distinct()
            .Select(node => node.AskAsync<CompiledMethods>(new CountCompiled(), Slack).WaitAsync(cancellationToken)));
        var before = _compiledMethods;
        _compiledMethods = counts.Sum(count => count.Count);
        return _compiledMethods - before;
    }
}
