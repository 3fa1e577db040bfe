using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Runs a <see cref="Plan"/>. Contenders take turns, so that a noisy machine affects all of them.</summary>
/// <param name="plan">What to measure.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class ClusterRun(Plan plan, TextWriter progress)
{
    private readonly List<Sample> _samples = [];
    private readonly List<string> _faults = [];

    /// <summary>What was measured so far.</summary>
    internal ImmutableArray<Sample> Samples => [.. _samples];

    /// <summary>What went wrong so far, as sentences.</summary>
    internal ImmutableArray<string> Faults => [.. _faults];

    private bool HasDatabase => plan.Cells.Any(cell => cell.LatencyMilliseconds is not null);

    /// <summary>Measures all contenders. A contender that fails is reported, and is missing from its run.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        BenchmarkServer.PlanLatencies(plan.Cells.Select(cell => cell.LatencyMilliseconds ?? 0));
        ImmutableArray<IContender>[] batches = plan.Interleaving == Interleaving.Restarts
            ? [.. plan.Contenders.Select(contender => ImmutableArray.Create(contender))]
            : [plan.Contenders];
        for (var run = 1; run <= plan.Runs; run++)
        {
            foreach (var contenders in batches)
            {
                cancellationToken.ThrowIfCancellationRequested();
                try
                {
                    await (plan.Interleaving == Interleaving.TelemetrySwitch
                        ? RunWithSwitchAsync(run, cancellationToken)
                        : RunTogetherAsync(contenders, run, cancellationToken));
                }
                catch (NodeFailedException exception)
                {
                    AddFault($"run {run}: {exception.Message}");
                }
            }
        }
    }

    private static async Task<LoadedCluster> StartCallerAsync(ContenderCluster cluster, bool inside) =>
        new(cluster, inside ? cluster.Nodes[0] : await cluster.StartCallerAsync());

    /// <summary>Starts the clusters of some contenders, and measures them in turn.</summary>
    private async Task RunTogetherAsync(ImmutableArray<IContender> contenders, int run, CancellationToken cancellationToken)
    {
        var clusters = new List<ContenderCluster>();
        try
        {
            foreach (var contender in contenders)
            {
                clusters.Add(await ContenderCluster.StartAsync(contender, plan.NodeCount, Plan.Timeout));
                progress.WriteLine($"run {run}: {contender.Name} has started");
            }

            // An outside caller starts only when its loads begin, because it uses processor time while it is idle.
            foreach (var cells in plan.Cells.GroupBy(cell => cell.Inside))
            {
                var loaded = await Task.WhenAll(clusters.Select(cluster => StartCallerAsync(cluster, inside: cells.Key)));
                await WarmUpAsync(loaded, cells, cancellationToken);
                var order = contenders.Zip(loaded).ToList();
                for (var round = 1; round <= plan.Rounds; round++, order.Reverse())
                {
                    foreach (var (cell, (contender, cluster)) in cells.SelectMany(cell => order.Select(turn => (cell, turn))))
                    {
                        Add(new(contender.Name, cell, run, round, await cluster.MeasureAsync(cell, plan.Seconds, cancellationToken)));
                    }
                }
            }
        }
        finally
        {
            if (HasDatabase)
            {
                BenchmarkServer.SetLatency(TimeSpan.Zero);
            }

            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    private async Task WarmUpAsync(LoadedCluster[] clusters, IEnumerable<Cell> cells, CancellationToken cancellationToken)
    {
        foreach (var cluster in clusters)
        {
            await cluster.ChooseKeysAsync(plan.KeyCount, cancellationToken);
            if (HasDatabase) // with a database, the warm-up is too slow to reach every key by chance
            {
                await cluster.LoadKeysAsync(cancellationToken);
            }
        }

        var shares = await LoadedCluster.WarmUpAsync(clusters, cells, plan, cancellationToken);
        progress.WriteLine($"JIT time in the last pass of the warm-up: {string.Join(", ", shares.Select(share => $"{share:P1}"))}");
    }

    /// <summary>Measures the same nodes without and with telemetry. The order alternates.</summary>
    private async Task RunWithSwitchAsync(int run, CancellationToken cancellationToken)
    {
        await using var started = await ContenderCluster.StartAsync(plan.Contenders[^1], plan.NodeCount, Plan.Timeout);
        var cluster = await StartCallerAsync(started, plan.Cells[0].Inside);
        bool[] switches = [false, true];
        foreach (var isOn in switches)
        {
            await cluster.SwitchTelemetryAsync(isOn, cancellationToken);
            await WarmUpAsync([cluster], plan.Cells, cancellationToken);
        }

        for (var round = 1; round <= plan.Rounds; round++, Array.Reverse(switches))
        {
            foreach (var (cell, isOn) in plan.Cells.SelectMany(cell => switches.Select(isOn => (cell, isOn))))
            {
                await cluster.SwitchTelemetryAsync(isOn, cancellationToken);
                await cluster.MeasureAsync(cell, Plan.SettleSeconds, cancellationToken);
                var figures = await cluster.MeasureAsync(cell, plan.Seconds, cancellationToken);
                Add(new(plan.Contenders[isOn ? ^1 : 0].Name, cell, run, round, figures));
            }
        }
    }

    private void Add(Sample sample)
    {
        _samples.Add(sample);
        var (label, figures) = ($"run {sample.Run}, round {sample.Round}: {sample.Contender}, {sample.Cell}", sample.Figures);
        progress.WriteLine(
            $"{label}: {figures.PerSecond:N0}/s, p50 {figures.P50:N0} us, p99 {figures.P99:N0} us,"
            + $" CPU {figures.NodeMicroseconds:N1} + {figures.DatabaseMicroseconds:N1} us, {figures.PeakMegabytes:N0} MB");
        if (figures.Failed > 0)
        {
            AddFault($"{label}: {figures.Failed:N0} requests failed ({figures.Fault})");
        }
    }

    private void AddFault(string fault)
    {
        _faults.Add(fault);
        progress.WriteLine(fault);
    }
}
