using System.Collections.Immutable;
using System.Globalization;
using Akka.Cluster;

namespace Mesh.Administration;

/// <summary>Determines the condition of a node, the worst that is known, and the reasons. Pure.</summary>
internal static class NodeConditionPolicy
{
    private const int MaxNames = 3;
    private static readonly TimeSpan Noteworthy = TimeSpan.FromSeconds(1.5);

    /// <summary>Returns the condition, and the sentences that explain it.</summary>
    public static (NodeCondition State, string Why) Judge(NodeEvidence facts)
    {
        // An accuser that is starved, or that more nodes suspect than the accused, is more likely to be at fault itself.
        var state = StateOf(facts, facts.Accusers.Any(accuser => accuser.But is null || accuser.IsCutOff));
        IEnumerable<string> why = state switch
        {
            NodeCondition.Unreachable => [UnreachableText(facts), .. Suspicions(facts), .. Silence(facts)],
            NodeCondition.Suspect => [.. CutOff(facts), .. Suspicions(facts), .. Silence(facts), .. Starved(facts)],
            NodeCondition.NoLease => [NoLeaseText(facts)],
            NodeCondition.Starved => [.. Starved(facts), .. Suspicions(facts)],
            NodeCondition.Draining => ["The node accepts no new work, and leaves when its current work is finished."],
            NodeCondition.Joining => ["The node is joining the cluster."],
            _ => [.. Suspicions(facts), .. Silence(facts)],
        };
        return (state, string.Join(' ', why));
    }

    private static NodeCondition StateOf(NodeEvidence facts, bool isAccused)
    {
        var isReportedByCutOff = facts.Accusers.Any(accuser => accuser.IsCutOff);
        var (status, lease) = (facts.Member.Status, facts.Self?.Lease);
        if (status == MemberStatus.Exiting || (status == MemberStatus.Leaving && facts.Member.Reachable))
        {
            return NodeCondition.Draining; // its peers suspect it as soon as it closes its connections
        }

        return status == MemberStatus.Down || (!facts.Member.Reachable && !isReportedByCutOff) ? NodeCondition.Unreachable
            : isAccused || (facts.CutOff is not null && lease is { Holds: true }) ? NodeCondition.Suspect
            : status == MemberStatus.Up && lease is { Holds: false } ? NodeCondition.NoLease
            : facts.Doubt > 1 ? NodeCondition.Starved
            : facts.Draining ? NodeCondition.Draining
            : status is MemberStatus.Joining or MemberStatus.WeaklyUp ? NodeCondition.Joining
            : NodeCondition.Healthy;
    }

    private static string UnreachableText(NodeEvidence facts) => facts.Member.Status == MemberStatus.Down
        ? "The node was marked as down and will be removed."
        : "The cluster cannot reach the node, and will remove it unless it recovers.";

    private static string NoLeaseText(NodeEvidence facts)
    {
        var hears = facts.Self?.Lease is { } lease ? "it can reach "
            + $"{EventText.Voters(lease, facts.Member.Voter)}" : "it reported this itself";
        return facts.CutOff is null
            ? $"The node has no lease: {hears}. Requests to stateful services are suspended."
            : $"The node is on the side without a quorum, and has no lease: {hears}. Requests to stateful services are suspended.";
    }

    private static IEnumerable<string> CutOff(NodeEvidence facts) => facts.CutOff is { } text ? [text] : [];

    private static IEnumerable<string> Silence(NodeEvidence facts) =>
        facts.SilentFor >= Noteworthy ? [$"The node has not reported for {Seconds(facts.SilentFor)}."] : [];

    private static IEnumerable<string> Starved(NodeEvidence facts)
    {
        if (facts.Doubt > 1)
        {
            var held = facts.Self is { Starved: var starved } && starved > TimeSpan.Zero
                ? string.Create(CultureInfo.InvariantCulture, $"its work was delayed by {starved.TotalMilliseconds:0} ms")
                : "it gets too little CPU time";
            yield return $"The node has multiplied its detection timeouts by {facts.Doubt}: {held}.";
        }
    }

    private static IEnumerable<string> Suspicions(NodeEvidence facts)
    {
        foreach (var alike in facts.Accusers.Where(accuser => accuser.But is null).GroupBy(accuser => accuser.Cause))
        {
            yield return $"{Describe(alike.Key, [.. alike.Select(accuser => accuser.By)])} {Ago(alike.Max(accuser => accuser.For))}.";
        }

        var isAlone = facts.Accusers.Length == 1;
        foreach (var accuser in facts.Accusers.Where(accuser => accuser.But is not null))
        {
            yield return $"{(isAlone ? "Only " : string.Empty)}{Describe(accuser.Cause, [accuser.By])} {Ago(accuser.For)}, but {accuser.By} {accuser.But}.";
        }
    }

    private static string Describe(string cause, ImmutableArray<string> who)
    {
        var names = EventText.Names(who, MaxNames);
        return cause switch
        {
            "connection-lost" => $"{names} lost {(who.Length == 1 ? "its connection" : "their connections")} to it",
            "ping-unanswered" => $"{names} got no answer to a ping in time",
            "phi-above-threshold" => $"{names} heard nothing from it for too long",
            "unreachable" => $"{names} learned that it is unreachable",
            "thread-pool-starved" => $"{names} learned that its thread pool is starved",
            "store-lost" => $"{names} learned that it cannot reach the database",
            "store-slow" => $"{names} learned that its connection to the database is slow",
            "data-port-unreachable" => $"{names} learned that another replica cannot reach its data port",
            _ => $"{names} began to suspect it",
        };
    }

    private static string Ago(TimeSpan time) => time.TotalSeconds < 0.1 ? "just now" : $"{Seconds(time)} ago";

    private static string Seconds(TimeSpan time) =>
        $"{time.TotalSeconds.ToString(time.TotalSeconds < 9.95 ? "0.#" : "0", CultureInfo.InvariantCulture)} s";
}
