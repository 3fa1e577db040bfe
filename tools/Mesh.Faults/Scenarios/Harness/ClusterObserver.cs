using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Faults.Checking;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Asks every node five times a second for its members and its ring, and keeps the changes.</summary>
internal sealed class ClusterObserver : IAsyncDisposable
{
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentQueue<MembershipSighting> _sightings = new();
    private readonly ConcurrentDictionary<(string Observer, string Digest, long From), RingSpan> _rings = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _watching;

    internal ClusterObserver(IEnumerable<FaultyNode> nodes) => _watching = Task.WhenAll(nodes.Select(KeepWatchingAsync));

    /// <summary>How long after a moment all these observers had seen something; null if one never did.</summary>
    internal TimeSpan? TimeUntil(long since, IEnumerable<FaultyNode> observers, Func<MembershipSighting, bool> seen)
    {
        var moments = observers
            .Select(observer => _sightings
                .Where(sighting => sighting.Observer == observer.Name && sighting.At >= since)
                .FirstOrDefault(seen)?.At)
            .ToArray();
        return moments.Any(moment => moment is null) ? null : Monotonic.Duration(moments.Max()!.Value - since);
    }

    /// <summary>The rings that nodes used.</summary>
    internal ImmutableArray<RingSpan> Rings => [.. _rings.Values];

    /// <summary>How often one of these nodes saw another of them as unreachable since a moment.</summary>
    internal int FalseAlarms(long since, IReadOnlyCollection<FaultyNode> well) => _sightings
        .Where(sighting => sighting.At >= since && well.Any(node => node.Name == sighting.Observer))
        .Count(sighting => well.Any(node => sighting.IsUnreachable(node.Name)));

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task KeepWatchingAsync(FaultyNode node)
    {
        using var timer = new PeriodicTimer(Between);
        var last = "";
        RingSpan? ring = null;
        try
        {
            while (await timer.WaitForNextTickAsync(_stopping.Token).ConfigureAwait(false))
            {
                ring = await LookAtRingAsync(node, ring).ConfigureAwait(false);
                if (await node.GetJsonAsync("/v1/members").ConfigureAwait(false) is { } answer
                    && Read(node.Name, answer) is var sighting
                    && string.Join(' ', sighting.Members) is var text && text != last)
                {
                    last = text;
                    _sightings.Enqueue(sighting);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // the scenario is over
        }
    }

    /// <summary>Returns the ring that a node uses. If it is that of the last look, the time when it was seen is extended.</summary>
    private async Task<RingSpan?> LookAtRingAsync(FaultyNode node, RingSpan? last)
    {
        if (await node.RingAsync().ConfigureAwait(false) is not { } seen)
        {
            return null;
        }

        var now = Monotonic.Now;
        var from = last?.Digest == seen.Digest ? last.Span.From : now;
        var ring = new RingSpan(node.Name, new(from, now), seen.Digest, seen.Members);
        _rings[(ring.Observer, ring.Digest, from)] = ring;
        return ring;
    }

    /// <summary>Reads a node's answer to <c>/v1/members</c>.</summary>
    internal static MembershipSighting Read(string observer, JsonElement answer) => new(
        observer,
        Monotonic.Now,
        answer.GetProperty("members").EnumerateArray()
            .GroupBy(member => $"{member.GetProperty("name").GetString()}", Status)
            .ToImmutableSortedDictionary(member => member.Key, member => string.Join(" and ", member.Order(StringComparer.Ordinal))));

    private static string Status(JsonElement member) =>
        $"{member.GetProperty("status").GetString()}" + (member.GetProperty("reachable").GetBoolean() ? "" : " unreachable");
}
