using System.Collections.Immutable;

namespace Mesh.Routing;

/// <summary>The result of repeating recorded decisions. Pure.</summary>
/// <param name="Node">The node that decided.</param>
/// <param name="Replayed">How many were repeated.</param>
/// <param name="Differ">How many of these chose another node.</param>
/// <param name="LeftOut">How many could not be repeated: see <see cref="DecisionReplay.CanReplay"/>.</param>
/// <param name="Nodes">How often each node was chosen, and how often when repeated, by name; the empty name means no
/// node.</param>
internal sealed record ReplayReport(
    string Node, int Replayed, int Differ, int LeftOut, ImmutableArray<(string Name, int Before, int After)> Nodes)
{
    /// <summary>The settings that were given, and that the replay has not read.</summary>
    public ImmutableArray<string> Unused { get; private init; } = [];

    /// <summary>Repeats decisions, and counts the differences.</summary>
    /// <param name="node">The node that decided.</param>
    /// <param name="decisions">The recorded decisions.</param>
    /// <param name="epochs">The epochs of these decisions.</param>
    /// <param name="other">The rules to decide by; null for the original ones.</param>
    /// <exception cref="NotSupportedException">The other rules need what the record does not hold.</exception>
    public static ReplayReport Of(
        string node, ImmutableArray<Decision> decisions, ImmutableArray<DecisionEpoch> epochs, RoutingRules? other)
    {
        var replays = epochs.ToDictionary(
            epoch => epoch.Number,
            epoch => (Epoch: epoch, Replay: new DecisionReplay(epoch, other?.DefinitionOf(epoch.Service), other?.PointsPerWeight ?? 0)));
        var counts = new SortedDictionary<string, (int Before, int After)>(StringComparer.Ordinal);
        var (replayed, differ) = (0, 0);
        foreach (var decision in decisions)
        {
            var (epoch, replay) = replays[decision.Epoch];
            if (replay.LacksLoadsFor(decision))
            {
                throw new NotSupportedException(
                    $"Cannot replay the decisions for {epoch.Service} with a load-based policy. "
                    + "The file has no load data, because the original policy did not measure load.");
            }

            if (replay.CanReplay(decision))
            {
                var again = replay.Choose(decision).Member;
                replayed++;
                differ += again == decision.Member ? 0 : 1;
                Count(NameOf(epoch, decision.Member), (1, 0));
                Count(NameOf(epoch, again), (0, 1));
            }
        }

        return new(
            node, replayed, differ, decisions.Length - replayed, [.. counts.Select(one => (one.Key, one.Value.Before, one.Value.After))])
        {
            Unused = other?.UnusedBy(epochs.Select(epoch => epoch.Service)) ?? [],
        };

        void Count(string name, (int Before, int After) more)
        {
            var (before, after) = counts.GetValueOrDefault(name);
            counts[name] = (before + more.Before, after + more.After);
        }
    }

    private static string NameOf(DecisionEpoch epoch, int member) => member < 0 ? "" : epoch.Members[member].Name;
}
