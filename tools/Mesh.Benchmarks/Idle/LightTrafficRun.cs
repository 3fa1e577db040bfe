using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Idle;

/// <summary>Two windows of one cluster: without requests, and with light traffic.</summary>
internal sealed record LightTrafficSample(string Contender, IdleFigures Idle, IdleFigures Loaded);

/// <summary>Measures the processor time that a low rate of requests adds. All clusters stay up, and take turns.</summary>
/// <param name="plan">The contenders and the windows. Its loads are those of the warm-up.</param>
/// <param name="perSecond">Requests per second, which the first node sends.</param>
/// <param name="jitTimeout">How long the windows of a run are repeated because the JIT compiler was not quiet.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class LightTrafficRun(Plan plan, int perSecond, TimeSpan jitTimeout, TextWriter progress)
{
    /// <summary>A node's timers stay fast for about a second after its last request, which must not count as idle time.</summary>
    private static readonly TimeSpan CoolDown = TimeSpan.FromSeconds(2);

    internal List<LightTrafficSample> Samples { get; } = [];

    /// <summary>What went wrong so far, as sentences.</summary>
    internal List<string> Faults { get; } = [];

    private TimeSpan Window => TimeSpan.FromSeconds(plan.Seconds);

    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var run = 1; run <= plan.Runs; run++)
        {
            var clusters = new List<ContenderCluster>();
            try
            {
                foreach (var contender in plan.Contenders)
                {
                    clusters.Add(await ContenderCluster.StartAsync(contender, plan.NodeCount, Plan.Timeout));
                }

                await WarmUpAsync(clusters, cancellationToken);
                await MeasureRoundsAsync(clusters, cancellationToken);
            }
            catch (NodeFailedException exception)
            {
                Faults.Add($"run {run}: {exception.Message}");
                progress.WriteLine(Faults[^1]);
            }
            finally
            {
                await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
            }
        }
    }

    /// <summary>Runs closed loops, because light traffic alone would take minutes to make the code of a request hot.</summary>
    private async Task WarmUpAsync(List<ContenderCluster> clusters, CancellationToken cancellationToken)
    {
        var loaded = clusters.ConvertAll(cluster => new LoadedCluster(cluster, cluster.Nodes[0]));
        foreach (var cluster in loaded)
        {
            await cluster.ChooseKeysAsync(plan.KeyCount, cancellationToken);
            await cluster.LoadKeysAsync(cancellationToken);
        }

        await LoadedCluster.WarmUpAsync(loaded, plan.Cells, plan, cancellationToken);
    }

    private async Task MeasureRoundsAsync(List<ContenderCluster> clusters, CancellationToken cancellationToken)
    {
        var quiet = new QuietWindows(jitTimeout);
        var traffic = new SendAtRate(perSecond, plan.Seconds, new(0, plan.KeyCount));
        var order = plan.Contenders.Zip(clusters).ToList();
        for (var round = 1; round <= plan.Rounds; round++, order.Reverse())
        {
            foreach (var (contender, cluster) in order)
            {
                await Task.Delay(CoolDown, cancellationToken);
                var idle = await MeasureAsync(cluster, () => Task.Delay(Window, cancellationToken));
                var loaded = await MeasureAsync(
                    cluster, () => cluster.Nodes[0].AskAsync<NodeHasFinished>(traffic, Window + Plan.Timeout).WaitAsync(cancellationToken));
                Samples.Add(new(contender.Name, idle, loaded));
                progress.WriteLine(
                    $"round {round}: {contender.Name}: each node takes {idle.Processor:N2} % of a processor when idle, and"
                    + $" {loaded.Processor:N2} % with traffic; JIT {idle.Jit:N2} % and {loaded.Jit:N2} %");
            }
        }

        Task<IdleFigures> MeasureAsync(ContenderCluster cluster, Func<Task> action) =>
            quiet.MeasureAsync(() => IdleFigures.MeasureAsync(cluster, action), figures => figures.Jit);
    }
}
