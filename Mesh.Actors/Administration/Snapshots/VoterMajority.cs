using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>
/// Whether the node that builds a snapshot hears a majority of voters; if not, its opinions of others have little weight. Pure.
/// </summary>
internal static class VoterMajority
{
    /// <summary>Kind of the alarm.</summary>
    internal const string AlarmKind = "no-majority";

    private const int MaxNames = 5;
    private static readonly TimeSpan MaxLateness = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the text that says so if it does not; null if it does, or is in no cluster.</summary>
    public static string? Missing(SnapshotFacts facts)
    {
        if (facts.View.Self is not { Status: MemberStatus.Up or MemberStatus.Leaving or MemberStatus.Down } self || facts.Self.Lease is not { } lease)
        {
            return null;
        }

        var silent = SilentOf(facts).ToHashSet(StringComparer.Ordinal);
        var voters = facts.View.Members.Where(member => member.Voter && member.Name != self.Name).ToArray();
        var lost = voters.Count(voter => silent.Contains(voter.Name));
        var heard = voters.Length - lost + (self.Voter ? 1 : 0);
        return lost > 0 && heard < Voters.Majority(lease.Voters)
            ? $"The node can reach {voters.Length - lost} of {lease.Voters - (self.Voter ? 1 : 0)} "
                + $"{(self.Voter ? "other voters" : "voters")}, so it is on the side without a quorum."
            : null;
    }

    /// <summary>Creates the alarm.</summary>
    public static Alarm AlarmOf(SnapshotFacts facts, string missing)
    {
        string[] silent = [.. SilentOf(facts).Order(StringComparer.Ordinal)];
        var rest = silent.Length == 0 ? string.Empty : $" {EventText.Names(silent, MaxNames)} may be healthy, "
            + $"because {facts.Node} is probably the disconnected node.";
        return new(AlarmKind, facts.Node, [facts.Node], $"This snapshot shows only the view of {facts.Node}. {missing}{rest}");
    }

    /// <summary>The peers suspected for longer than an answer may be late on a busy machine; without a lease, all suspects.</summary>
    private static IEnumerable<string> SilentOf(SnapshotFacts facts) => facts.Peers
        .Where(peer => peer.Suspicion.IsSuspect)
        .Where(peer => facts.Self.Lease is { Holds: false } || facts.Now - Since(facts, peer.Node) >= MaxLateness)
        .Select(peer => peer.Node);

    private static TimeSpan Since(SnapshotFacts facts, string node) => facts.SuspectSince.GetValueOrDefault(node, facts.Now);
}
