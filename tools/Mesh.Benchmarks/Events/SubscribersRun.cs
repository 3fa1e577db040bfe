using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Processes;
using Mesh.Keys;

namespace Mesh.Benchmarks.Events;

/// <summary>Measures one event to many subscribing keys, and many events to one key, in turn.</summary>
/// <param name="plan">How many, and how often.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class SubscribersRun(EventsPlan plan, TextWriter progress)
{
    /// <exception cref="NodeFailedException">A node has failed, or a subscriber does not have each event once.</exception>
    internal async Task<SubscriberFigures> MeasureAsync(IContender contender, CancellationToken cancellation)
    {
        await using var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
        ImmutableArray<FanOut> loads = [new("to-many", Events: 1, Keys: plan.Many), new("to-one", Events: plan.Many, Keys: 1)];
        var (empty, passes) = (await LiveBytesAsync(cluster), 0);
        foreach (var load in loads)
        {
            await AskAsync(cluster, new SubscribeKeys(load.Key, load.Keys), cancellation);
        }

        // Without a store an event can overtake a subscription that waits in another node. Each pass brings them one page further.
        for (var depth = 0; depth <= TopicKey.MaxDepth; depth++)
        {
            await cluster.AskAllAsync<NodeHasFinished>(new AwaitEmptyMailboxes(), Burst.Patience);
        }

        var compiled = await plan.WarmUpAsync(cluster, PassAsync);
        var samples = new List<FanOutSample>();
        for (var round = 0; round < plan.Rounds; round++)
        {
            samples.AddRange(await PassAsync());
        }

        var grown = await LiveBytesAsync(cluster) - empty;
        foreach (var load in loads)
        {
            await AskAsync(cluster, new CheckSubscribers(load.Key, load.Keys, passes * load.Events), cancellation);
        }

        return new(contender.Name, [.. samples], grown, passes * (plan.Many + 1), compiled);

        async Task<FanOutSample[]> PassAsync()
        {
            passes++;
            FanOutSample[] pass = [await RunAsync(cluster, loads[0], cancellation), await RunAsync(cluster, loads[1], cancellation)];
            progress.WriteLine($"{contender.Name}: {string.Join(", ", pass.Select(one => $"{one.Load.Key} {one.Seconds:N3} s"))}");
            return pass;
        }
    }

    private static async Task<FanOutSample> RunAsync(ContenderCluster cluster, FanOut load, CancellationToken cancellation)
    {
        cluster.Nodes.ToList().ForEach(node => Footprint.ForgetPeak(node.Id));
        var before = cluster.Nodes.Max(node => Footprint.ResidentBytes(node.Id));
        var watch = Stopwatch.StartNew();
        await Burst.RunAsync(cluster, new(load.Key, load.Events), load.Keys, cancellation);
        await AskAsync(cluster, new AwaitEmptyMailboxes(), cancellation);
        return new(load, watch.Elapsed.TotalSeconds, before, cluster.Nodes.Max(node => Footprint.PeakBytes(node.Id)));
    }

    private static async Task AskAsync(ContenderCluster cluster, NodeCommand command, CancellationToken cancellation) =>
        await cluster.Nodes[0].AskAsync<NodeHasFinished>(command, Burst.Patience).WaitAsync(cancellation);

    private static async Task<long> LiveBytesAsync(ContenderCluster cluster) =>
        (await cluster.AskAllAsync<HeapSize>(new MeasureHeap(), Burst.Patience)).Sum(size => size.Used);
}

/// <summary>Some events under a topic's key, to which some keys have subscribed.</summary>
internal sealed record FanOut(string Key, int Events, int Keys);

/// <summary>One round of a load.</summary>
/// <param name="Load">The load.</param>
/// <param name="Seconds">Until each event had taken effect, and that was stored.</param>
/// <param name="BytesBefore">The resident memory of the largest node before.</param>
/// <param name="PeakBytes">The most that a node had meanwhile.</param>
internal sealed record FanOutSample(FanOut Load, double Seconds, long BytesBefore, long PeakBytes);

/// <summary>What was measured of one contender.</summary>
/// <param name="Contender">Its name.</param>
/// <param name="Samples">The rounds.</param>
/// <param name="GrownBytes">Live objects of all nodes after the last round, less those before the first subscription.</param>
/// <param name="Events">How many events were published, with those of the warm-up.</param>
/// <param name="Compiled">The methods that the last pass of the warm-up compiled.</param>
internal sealed record SubscriberFigures(
    string Contender, ImmutableArray<FanOutSample> Samples, long GrownBytes, int Events, long Compiled);
