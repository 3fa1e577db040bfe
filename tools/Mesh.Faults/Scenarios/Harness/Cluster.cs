using System.Collections.Immutable;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>The nodes of a scenario, numbered from 1, and what each has seen of the others.</summary>
/// <param name="nodes">The nodes.</param>
/// <param name="isObserved">Whether <see cref="Watch"/> polls the nodes.</param>
internal sealed class Cluster(ImmutableArray<FaultyNode> nodes, bool isObserved) : IAsyncDisposable
{
    private const int FirstRequests = 20;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Warm = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WarmsUpWithin = TimeSpan.FromSeconds(30);

    internal FaultyNode this[int number] => nodes[number - 1];

    internal ImmutableArray<FaultyNode> Nodes => nodes;

    /// <summary>The nodes whose process runs.</summary>
    internal IReadOnlyList<FaultyNode> Running => [.. nodes.Where(node => node.IsRunning)];

    internal ClusterObserver Watch { get; } = new(isObserved ? nodes : ImmutableArray<FaultyNode>.Empty);

    /// <summary>All nodes except one.</summary>
    internal IReadOnlyList<FaultyNode> But(FaultyNode one) => [.. nodes.Where(node => node != one)];

    /// <summary>Starts nodes at the same time.</summary>
    internal static Task StartAsync(params IEnumerable<FaultyNode> those) => Task.WhenAll(those.Select(node => node.StartAsync()));

    /// <summary>Waits until these nodes, by default all that run, are ready and agree on one ring with no other members.</summary>
    /// <returns>How long it took; null if they did not agree in time. <see cref="Seen"/> then has the last observation.</returns>
    internal async Task<TimeSpan?> AgreeWithinAsync(double seconds, IReadOnlyList<FaultyNode>? those = null)
    {
        var began = Monotonic.Now;
        while (!await AgreeAsync(those ?? Running).ConfigureAwait(false))
        {
            if (Monotonic.Duration(Monotonic.Now - began).TotalSeconds > seconds)
            {
                return null;
            }

            await Task.Delay(Look).ConfigureAwait(false);
        }

        return Monotonic.Duration(Monotonic.Now - began);
    }

    /// <summary>
    /// Waits until every gateway answers requests for a few keys quickly. Processes that start together compile code for seconds,
    /// and scenarios test nodes that are warm. After a while the scenario goes on with the nodes as they are.
    /// </summary>
    internal async Task WarmUpAsync()
    {
        var began = Monotonic.Now;
        while (Monotonic.Duration(Monotonic.Now - began) < WarmsUpWithin)
        {
            var slowest = await Task.WhenAll(nodes.Select(node => node.MeasureSlowestAsync(FirstRequests))).ConfigureAwait(false);
            if (slowest.Max() < Warm)
            {
                return;
            }

            await Task.Delay(Look).ConfigureAwait(false);
        }
    }

    /// <summary>Whether all running nodes report the same preference list for each of these keys, and it lists all of them.</summary>
    internal async Task<bool> ListTheSameAsync(params IEnumerable<string> keys)
    {
        foreach (var key in keys)
        {
            var lists = await Task.WhenAll(Running.Select(node => node.PreferenceListAsync(key))).ConfigureAwait(false);
            if (lists.Distinct().Count() != 1 || lists[0].Split(',').Length != Running.Count)
            {
                Seen = $"{key}: {string.Join(" and ", lists.Distinct())}";
                return false;
            }
        }

        return true;
    }

    /// <summary>What the last comparison of the nodes found.</summary>
    internal string Seen { get; private set; } = "";

    public async ValueTask DisposeAsync()
    {
        await Watch.DisposeAsync().ConfigureAwait(false);
        foreach (var node in nodes)
        {
            await node.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> AgreeAsync(IReadOnlyList<FaultyNode> those)
    {
        var rings = await Task.WhenAll(those.Select(node => node.RingAsync())).ConfigureAwait(false);
        Seen = string.Join("; ", those.Zip(rings, (node, ring) =>
            $"{node.Name}: {(ring is null ? "no ring" : string.Join(',', ring.Members))}"));
        var names = those.Select(node => node.Name).Order(StringComparer.Ordinal).ToArray();
        if (those.Count == 0 || !rings.All(ring => ring is not null && ring.Digest == rings[0]!.Digest && ring.Members.SequenceEqual(names)))
        {
            return false;
        }

        var ready = await Task.WhenAll(those.Select(node => node.IsReadyAsync())).ConfigureAwait(false);
        return ready.All(isReady => isReady);
    }
}
