using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Runs a <see cref="Plan"/>. Contenders take turns in each round, so that a noisy machine affects all of them.</summary>
/// <param name="plan">What to measure.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class ClusterRun(Plan plan, TextWriter progress)
{
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(30);

    private readonly List<Sample> _samples = [];
    private readonly List<string> _faults = [];

    /// <summary>What was measured so far.</summary>
    internal ImmutableArray<Sample> Samples => [.. _samples];

    /// <summary>What went wrong so far, as sentences.</summary>
    internal ImmutableArray<string> Faults => [.. _faults];

    /// <summary>Measures all contenders. One that fails is reported, and is missing from its round.</summary>
    internal async Task RunAsync(CancellationToken cancellation)
    {
        if (plan.IsSideBySide)
        {
            await RunSideBySideAsync(cancellation);
            return;
        }

        for (var round = 1; round <= plan.Rounds; round++)
        {
            foreach (var contender in plan.Turns > 0 ? plan.Contenders[^1..] : plan.Contenders)
            {
                cancellation.ThrowIfCancellationRequested();
                try
                {
                    await (plan.Turns > 0 ? SwitchAsync(contender, round, cancellation) : RunAsync(contender, round, cancellation));
                }
                catch (NodeFailedException fault)
                {
                    Note($"round {round}: {fault.Message}");
                }
            }
        }
    }

    private async Task RunAsync(IContender contender, int round, CancellationToken cancellation)
    {
        await using var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
        foreach (var inside in plan.Callers)
        {
            // The outside caller starts only when its turn comes: it would cost processor time before that.
            var caller = inside ? cluster.Nodes[0] : await cluster.StartCallerAsync();
            await WarmUpAsync(cluster, caller, cancellation);
            foreach (var inFlight in plan.InFlight)
            {
                var cell = new Cell(inside, inFlight);
                var figures = await LoopAsync(cluster, caller, inFlight, plan.Seconds, cancellation);
                _samples.Add(new Sample(contender.Name, cell, round, figures));
                ReportFigures(contender, round, cell, figures);
            }
        }
    }

    /// <summary>Ends with the first node that fails. The order of the contenders alternates.</summary>
    private async Task RunSideBySideAsync(CancellationToken cancellation)
    {
        var started = new List<(IContender Contender, ContenderCluster Cluster)>();
        try
        {
            foreach (var contender in plan.Contenders)
            {
                var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
                started.Add((contender, cluster));
                await WarmUpAsync(cluster, cluster.Nodes[0], cancellation);
            }

            for (var round = 1; round <= plan.Rounds; round++, started.Reverse())
            {
                foreach (var (inFlight, (contender, cluster)) in plan.InFlight.SelectMany(load => started.Select(one => (load, one))))
                {
                    var figures = await LoopAsync(cluster, cluster.Nodes[0], inFlight, plan.Seconds, cancellation);
                    var cell = new Cell(true, inFlight);
                    _samples.Add(new Sample(contender.Name, cell, round, figures));
                    ReportFigures(contender, round, cell, figures);
                }
            }
        }
        catch (NodeFailedException fault)
        {
            Note(fault.Message);
        }
        finally
        {
            await Task.WhenAll(started.Select(one => one.Cluster.DisposeAsync().AsTask()));
        }
    }

    /// <summary>Measures the same nodes without and with telemetry in turn. The order alternates.</summary>
    private async Task SwitchAsync(IContender contender, int round, CancellationToken cancellation)
    {
        await using var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
        var inside = plan.Callers[0];
        var caller = inside ? cluster.Nodes[0] : await cluster.StartCallerAsync();
        foreach (var isOn in (bool[])[false, true])
        {
            await SwitchAsync(cluster, isOn, cancellation);
            await WarmUpAsync(cluster, caller, cancellation);
        }

        for (var turn = 0; turn < plan.Turns; turn++)
        {
            foreach (var (inFlight, isOn) in plan.InFlight.SelectMany(inFlight => new[] { (inFlight, turn % 2 == 1), (inFlight, turn % 2 == 0) }))
            {
                await SwitchAsync(cluster, isOn, cancellation);
                await LoopAsync(cluster, caller, inFlight, Plan.SettleSeconds, cancellation);
                var cell = new Cell(inside, inFlight);
                var figures = await LoopAsync(cluster, caller, inFlight, plan.Seconds, cancellation);
                var measured = plan.Contenders[isOn ? ^1 : 0];
                _samples.Add(new Sample(measured.Name, cell, ((round - 1) * plan.Turns) + turn + 1, figures));
                ReportFigures(measured, round, cell, figures);
            }
        }
    }

    private static async Task SwitchAsync(ContenderCluster cluster, bool isOn, CancellationToken cancellation) => await Task.WhenAll(
        cluster.Nodes.Select(node => node.AskAsync<NodeHasFinished>(new SwitchTelemetry(isOn), Slack).WaitAsync(cancellation)));

    /// <summary>
    /// Runs all loads, the largest first because code that runs most often is compiled best, until the compiler is quiet: meanwhile it
    /// takes processor time, and the slowest requests show its pauses.
    /// </summary>
    private async Task WarmUpAsync(ContenderCluster cluster, NodeProcess caller, CancellationToken cancellation)
    {
        var (before, compiled) = (0L, 0L);
        for (var pass = 0; pass == 0 || (pass < plan.MaxWarmUpPasses && compiled - before > Plan.QuietMethods); pass++)
        {
            foreach (var inFlight in plan.InFlight.OrderDescending())
            {
                await LoopAsync(cluster, caller, inFlight, plan.WarmUpSeconds, cancellation);
            }

            (before, compiled) = (compiled, await CompiledAsync(cluster, caller, cancellation));
        }
    }

    private static async Task<long> CompiledAsync(ContenderCluster cluster, NodeProcess caller, CancellationToken cancellation)
    {
        var counts = await Task.WhenAll(cluster.Nodes.Append(caller).Distinct()
            .Select(node => node.AskAsync<CompiledMethods>(new CountCompiled(), Slack).WaitAsync(cancellation)));
        return counts.Sum(count => count.Count);
    }

    private static Task<LoopFigures> LoopAsync(
        ContenderCluster cluster, NodeProcess caller, int inFlight, double seconds, CancellationToken cancellation)
    {
        var command = new RunClosedLoop(inFlight, seconds, [.. cluster.Nodes.Select(node => node.Id)], caller.Id);
        return caller.AskAsync<LoopFigures>(command, TimeSpan.FromSeconds(seconds) + Plan.Timeout + Slack)
            .WaitAsync(cancellation);
    }

    private void ReportFigures(IContender contender, int round, Cell cell, LoopFigures figures)
    {
        progress.WriteLine(
            $"round {round} of {plan.Rounds}: {contender.Name}, {cell}: {figures.PerSecond:N0}/s,"
            + $" p50 {figures.P50:N0} us, p99 {figures.P99:N0} us, {figures.ProcessorSeconds:N2} CPU s/100k,"
            + $" {figures.AllocatedBytes:N0} B, {figures.PeakMegabytes:N0} MB");
        if (figures.Failed > 0)
        {
            Note($"round {round}: {contender.Name}, {cell}: {figures.Failed:N0} requests failed ({figures.Fault})");
        }
    }

    private void Note(string fault)
    {
        _faults.Add(fault);
        progress.WriteLine(fault);
    }
}
