using System.Collections.Immutable;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>The calm before a fault: whether the nodes were well, and the most that they used in it, between garbage collections.</summary>
/// <param name="Footprints">Of each process that ran.</param>
/// <param name="IsCalm">Whether no node was starved at its end.</param>
internal sealed record Baseline(ImmutableArray<Footprint> Footprints, bool IsCalm)
{
    internal const int CalmWithin = 30;

    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    internal static Baseline None { get; } = new([], IsCalm: true);

    /// <summary>
    /// Watches the nodes for so many seconds, and then until none is starved, as they are by their first load on a slow machine. A starved
    /// node is up to eight times slower to suspect others, on purpose, and what is promised of time holds for one that is not.
    /// </summary>
    internal static async Task<Baseline> RecordAsync(Cluster cluster, int seconds, CancellationToken cancellation)
    {
        var (crests, isCalm) = (ImmutableArray<Footprint>.Empty, false);
        for (var second = 1; !isCalm && second <= seconds + CalmWithin; second++)
        {
            await Task.Delay(Look, cancellation).ConfigureAwait(false);
            crests = [.. FootprintsOf(cluster).Select(now => crests.FirstOrDefault(crest => crest.Process == now.Process)?.Crest(now) ?? now)];
            isCalm = second >= seconds
                && !(await Task.WhenAll(cluster.Running.Select(node => node.IsStarvedAsync())).ConfigureAwait(false)).Contains(true);
        }

        return new(crests, isCalm);
    }

    /// <summary>Whether a process that it knows still runs.</summary>
    internal bool CanCompare(Cluster cluster) => Pairs(cluster).Any();

    /// <summary>Waits until memory, handles and threads are back at the baseline.</summary>
    /// <returns>How long it took, and what was still above the baseline when the time was up, or nothing.</returns>
    internal async Task<(TimeSpan Took, string Grown)> WaitForReturnAsync(Cluster cluster, double seconds, CancellationToken cancellation)
    {
        var began = Monotonic.Now;
        while (true)
        {
            string[] grown = [.. Pairs(cluster).Where(pair => !pair.Now.IsBackTo(pair.Before)).Select(pair => $"{pair.Before} became {pair.Now}")];
            var took = Monotonic.Duration(Monotonic.Now - began);
            if (grown.Length == 0 || took.TotalSeconds > seconds)
            {
                return (took, string.Join("; ", grown));
            }

            await Task.Delay(Look, cancellation).ConfigureAwait(false);
        }
    }

    private static IEnumerable<Footprint> FootprintsOf(Cluster cluster) => cluster.Running.Select(node => node.Footprint()).OfType<Footprint>();

    private IEnumerable<(Footprint Before, Footprint Now)> Pairs(Cluster cluster) =>
        Footprints.Join(FootprintsOf(cluster), one => one.Process, one => one.Process, (before, now) => (before, now));
}
