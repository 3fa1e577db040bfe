using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Measures how fast events reach listeners. All clusters stay up, and get each load in turn.</summary>
/// <remarks>
/// No contender lets listeners hold up a publisher, so a steady loop would only measure how fast events pile up. A round has as many events
/// as its contender has passed on in the planned time, and lasts until the last listener has them all.
/// </remarks>
/// <param name="plan">How many listeners, and how often.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class ListenersRun(EventsPlan plan, TextWriter progress)
{
    private const int FirstEvents = 100;
    private const int MostGrowth = 10;

    private readonly Dictionary<(string Contender, int Listeners), int> _events = [];

    /// <exception cref="NodeFailedException">A node has failed, or an event was not accepted.</exception>
    internal async Task<ListenerFigures> MeasureAsync(ImmutableArray<IContender> contenders, CancellationToken cancellation)
    {
        _events.Clear();
        var clusters = new List<(string Name, ContenderCluster Cluster)>();
        try
        {
            var compiled = ImmutableDictionary<string, long>.Empty;
            foreach (var contender in contenders)
            {
                clusters.Add((contender.Name, await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout)));
                compiled = compiled.Add(contender.Name, await PrepareAsync(contender.Name, clusters[^1].Cluster, cancellation));
            }

            var samples = ImmutableArray.CreateBuilder<ListenerSample>();
            for (var round = 0; round < plan.Rounds; round++)
            {
                foreach (var (listeners, (name, cluster)) in plan.Listeners.SelectMany(_ => clusters, (count, one) => (count, one)))
                {
                    samples.Add(new(name, listeners, await RunAsync(name, cluster, listeners, cancellation)));
                }
            }

            return new(samples.ToImmutable(), compiled);
        }
        finally
        {
            await Task.WhenAll(clusters.Select(one => one.Cluster.DisposeAsync().AsTask()));
        }
    }

    private static string KeyOf(int listeners) => $"heard-by-{listeners}";

    private async Task<long> PrepareAsync(string name, ContenderCluster cluster, CancellationToken cancellation)
    {
        foreach (var listeners in plan.Listeners)
        {
            // Spread over all nodes, from the last one on: a single listener is not in the publishers' process.
            await Task.WhenAll(cluster.Nodes.Select((node, index) =>
                node.AskAsync<NodeHasFinished>(new AddListeners(KeyOf(listeners), (listeners + index) / Plan.Nodes), Burst.Patience)));
        }

        return await plan.WarmUpAsync(cluster, async () =>
        {
            foreach (var listeners in plan.Listeners)
            {
                await RunAsync(name, cluster, listeners, cancellation);
            }
        });
    }

    private async Task<Burst> RunAsync(string name, ContenderCluster cluster, int listeners, CancellationToken cancellation)
    {
        var events = _events.GetValueOrDefault((name, listeners), FirstEvents);
        var burst = await Burst.RunAsync(cluster, new(KeyOf(listeners), events), listeners, cancellation);
        _events[(name, listeners)] = (int)Math.Clamp(burst.PerSecond * plan.Seconds, 1, (double)events * MostGrowth);
        progress.WriteLine($"{name}, {listeners:N0} listeners: {events:N0} events, {burst.PerSecond:N0}/s, {burst.Missed:N0} missed");
        return burst;
    }
}

/// <summary>One round of a contender with some listeners.</summary>
internal sealed record ListenerSample(string Contender, int Listeners, Burst Burst);

/// <summary>What was measured of all contenders.</summary>
/// <param name="Samples">The rounds, in their order.</param>
/// <param name="Compiled">The methods that the last pass of the warm-up compiled, by contender.</param>
internal sealed record ListenerFigures(ImmutableArray<ListenerSample> Samples, ImmutableDictionary<string, long> Compiled);
