using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Overload;

/// <summary>One round of one contender. The overloaded key has no timeline if the plan leaves it out.</summary>
internal sealed record OverloadSample(string Contender, Timeline? Overload, Timeline Starvation);

/// <summary>Runs an <see cref="OverloadPlan"/> with Mesh and Orleans.</summary>
internal sealed class OverloadRun(OverloadPlan plan, TextWriter progress)
{
    private const int WarmUpInFlight = 16;
    private const double WarmUpSeconds = 2;

    /// <summary>The default of Orleans. The Mesh contender passes no options, so its calls have Mesh's default deadline.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly List<OverloadSample> _samples = [];
    private readonly List<string> _faults = [];

    internal IReadOnlyList<OverloadSample> Samples => _samples;

    /// <summary>The rounds that could not be measured. Failed calls are results, and are not listed here.</summary>
    internal IReadOnlyList<string> Faults => _faults;

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        List<IContender> order = plan.IsMeshOnly ? [MeshContender.Waiting] : [MeshContender.Waiting, OrleansContender.Waiting];
        for (var round = 1; round <= plan.Rounds; round++)
        {
            progress.WriteLine($"round {round} of {plan.Rounds}");
            try
            {
                await RunRoundAsync(order, cancellationToken);
            }
            catch (NodeFailedException exception)
            {
                _faults.Add($"round {round}: {exception.Message}");
                progress.WriteLine(_faults[^1]);
            }

            order.Reverse();
        }
    }

    private static Task<LoopFigures> WarmUpAsync(ContenderCluster cluster)
    {
        var caller = cluster.Nodes[0];
        var loop = new RunClosedLoop(WarmUpInFlight, WarmUpSeconds, [.. cluster.Nodes.Select(node => node.Id)], caller.Id);
        return caller.AskAsync<LoopFigures>(loop with { Keys = OverloadPlan.FastKeys }, 2 * Timeout);
    }

    private static Task<Timeline> MeasureAsync(ContenderCluster cluster, RunTimeline load, CancellationToken cancellationToken) =>
        cluster.Nodes[0].AskAsync<Timeline>(load, load.Timeout).WaitAsync(cancellationToken);

    private async Task RunRoundAsync(List<IContender> contenders, CancellationToken cancellationToken)
    {
        var clusters = new List<ContenderCluster>();
        try
        {
            foreach (var contender in contenders)
            {
                clusters.Add(await ContenderCluster.StartAsync(contender, OverloadPlan.Nodes, Timeout));
            }

            // The overloaded key mostly waits, so all clusters can have that load at the same time.
            var overloads = plan.IsStarvedOnly
                ? null
                : await Task.WhenAll(clusters.Select(cluster => MeasureAsync(cluster, plan.Overload, cancellationToken)));
            foreach (var (index, cluster) in clusters.Index())
            {
                _samples.Add(new(contenders[index].Name, overloads?[index], await StarveAsync(cluster, cancellationToken)));
            }
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    private async Task<Timeline> StarveAsync(ContenderCluster cluster, CancellationToken cancellationToken)
    {
        await WarmUpAsync(cluster);
        await cluster.Nodes[^1].AskAsync<NodeHasFinished>(plan.Starvation, Timeout);
        var timeline = await MeasureAsync(cluster, plan.SteadyLoad, cancellationToken);
        foreach (var node in cluster.Nodes)
        {
            node.Kill(); // the cluster's recovery must not take processor time from the next contender
        }

        return timeline;
    }
}
