using System.Diagnostics;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Some events that were published at once, until all had come to everybody.</summary>
/// <param name="Events">How many.</param>
/// <param name="Seconds">From the first call until the last event was seen to have come.</param>
/// <param name="Missed">How many did not come, once for each receiver; negative if more came than were published.</param>
/// <param name="CutOff">How often a listener got an error.</param>
internal sealed record Burst(int Events, double Seconds, long Missed, int CutOff)
{
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>How often nodes are asked what has come.</summary>
    internal static readonly TimeSpan Look = TimeSpan.FromMilliseconds(5);

    /// <summary>After so long without an event, the rest counts as missed. Stored mail that was left lying comes sooner.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    internal double PerSecond => Events / Seconds;

    /// <summary>Lets the first node publish, and waits for the events in all nodes.</summary>
    /// <exception cref="NodeFailedException">A node has failed, or an event was not accepted.</exception>
    internal static async Task<Burst> RunAsync(
        ContenderCluster cluster, PublishEvents publish, int receivers, CancellationToken cancellation)
    {
        var (before, wanted) = (await CountAsync(cluster), (long)publish.Count * receivers);
        var watch = Stopwatch.StartNew();
        await cluster.Nodes[0].AskAsync<NodeHasFinished>(publish, Patience).WaitAsync(cancellation);
        var (seen, seenAt) = (await CountAsync(cluster), watch.Elapsed);
        while (seen.Received - before.Received < wanted && watch.Elapsed - seenAt < Silence)
        {
            await Task.Delay(Look, cancellation);
            if (await CountAsync(cluster) is var now && now != seen)
            {
                (seen, seenAt) = (now, watch.Elapsed);
            }
        }

        return new(publish.Count, seenAt.TotalSeconds, wanted - (seen.Received - before.Received), seen.CutOff - before.CutOff);
    }

    private static async Task<EventCount> CountAsync(ContenderCluster cluster)
    {
        var counts = await cluster.AskAllAsync<EventCount>(new CountEvents(), Patience);
        return new(counts.Sum(count => count.Received), counts.Sum(count => count.CutOff));
    }
}
