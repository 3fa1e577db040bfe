using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>The state of the cluster in one sentence, for somebody who has never seen it. Pure.</summary>
/// <param name="Tone">Its severity.</param>
/// <param name="Text">The sentence.</param>
/// <param name="More">Further problems, a sentence each.</param>
public sealed record Headline(Tone Tone, string Text, ImmutableArray<string> More)
{
    private const int MaxSentences = 5;

    /// <summary>Whether callers get answers through the node that serves the page; null if the checks do not tell.</summary>
    public string? Verdict { get; init; }

    /// <summary>Uses the problems that <c>pbm cluster status</c> lists, and the conditions of the nodes.</summary>
    internal static Headline Of(ClusterSnapshot snapshot)
    {
        var headline = Describe(snapshot with { Nodes = [.. snapshot.Nodes.Where(node => !node.HasLeft)] });
        var left = snapshot.Nodes.Where(node => node.HasLeft).Select(node => node.Name).ToArray();
        var more = left is [] ? headline.More : headline.More.Add($"{Figures.Names(left)} left the cluster after a graceful shutdown.");
        if (!snapshot.Obstacles.IsEmpty)
        {
            return headline with { Tone = Tone.Bad, Verdict = "Some callers get no answer.", More = [.. snapshot.Obstacles, .. more] };
        }

        // Only its own page knows which requests a node without a lease refuses.
        var isChecked = snapshot.IsReady && !snapshot.Services.IsEmpty && !snapshot.Nodes.Any(node => node.State == NodeCondition.NoLease)
            && !snapshot.Alarms.Any(alarm => alarm.Kind is VoterMajority.AlarmKind or StoreWatchActor.AlarmKind or "requests-hang");
        return headline with { Verdict = isChecked ? "Callers get answers." : null, More = more };
    }

    /// <summary>Describes one node's condition and its reason.</summary>
    internal static string Sentence(NodeSnapshot node)
    {
        var (word, why) = (NodeLook.Of(node.State).Word, Reasons.Of(node));
        return why.Length == 0 ? $"{node.Name} is {word}." : $"{node.Name} is {word}: {why}.";
    }

    private static Headline Describe(ClusterSnapshot snapshot)
    {
        var ill = snapshot.Nodes.Where(node => node.State != NodeCondition.Healthy)
            .OrderByDescending(node => node.State)
            .ToImmutableArray();
        var alarms = snapshot.Alarms.Select(alarm => alarm.Text);
        if (snapshot.Alarms.Any(alarm => alarm.Kind == VoterMajority.AlarmKind))
        {
            return new(
                Tone.Bad,
                $"This node ({snapshot.Node}) is disconnected, or most other nodes are down.",
                [.. alarms, .. NotReady(snapshot)]);
        }

        if (snapshot.Alarms.Any(alarm => alarm.Kind == StoreWatchActor.AlarmKind))
        {
            return new(Tone.Bad, $"This node ({snapshot.Node}) cannot write to the database.", [.. alarms, .. Sentences(ill)]);
        }

        if (ill is [] && !snapshot.IsReady)
        {
            return new(Tone.Bad, $"This node ({snapshot.Node}) is not accepting requests.", [.. snapshot.NotReady, .. alarms]);
        }

        if (ill is [])
        {
            string[] missing = [.. snapshot.Alarms.Where(alarm => alarm.Kind == "voter-missing").Select(alarm => alarm.Subject)];
            var text = missing is []
                ? AllWell(snapshot.Nodes.Length, snapshot.IsReplicaMode ? "replica" : "node")
                : $"{Figures.Names(missing)} {(missing.Length == 1 ? "is" : "are")} missing.";
            return new(snapshot.Alarms.IsEmpty ? Tone.Well : Tone.Doubtful, text, [.. alarms]);
        }

        var tone = ill.Max(node => NodeLook.Of(node.State).Tone);
        return IsClear(ill)
            ? new(tone, Sentence(ill[0]), [.. Sentences(ill[1..]), .. NotReady(snapshot), .. alarms])
            : new(tone, Summary(ill, snapshot.Nodes.Length), [.. Sentences(ill), .. NotReady(snapshot), .. alarms]);
    }

    /// <summary>Whether a single node is the problem: the others, if any, are in a better condition, which it may have caused.</summary>
    private static bool IsClear(ImmutableArray<NodeSnapshot> ill) =>
        ill.Length == 1 || (ill[1].State < ill[0].State && ill[0].State is (NodeCondition.Suspect or NodeCondition.Unreachable));

    private static string AllWell(int nodes, string noun) => nodes switch
    {
        0 => "This node is not in a cluster yet.",
        1 => $"The only {noun} is healthy.",
        2 => $"Both {noun}s are healthy.",
        _ => $"All {nodes} {noun}s are healthy.",
    };

    private static string Summary(ImmutableArray<NodeSnapshot> ill, int all)
    {
        var parts = ill.GroupBy(node => NodeLook.Of(node.State).Word)
            .Select(group => $"{Figures.Names([.. group.Select(node => node.Name)])} {(group.Count() == 1 ? "is" : "are")} {group.Key}");
        return $"{ill.Length} of {all} nodes are not healthy: {string.Join(", ", parts)}.";
    }

    private static IEnumerable<string> Sentences(ImmutableArray<NodeSnapshot> ill)
    {
        var sentences = ill.Take(MaxSentences).Select(Sentence);
        return ill.Length > MaxSentences
            ? sentences.Append($"See the Members table for {Figures.Count(ill.Length - MaxSentences, "more node")}.")
            : sentences;
    }

    private static IEnumerable<string> NotReady(ClusterSnapshot snapshot) => snapshot.IsReady
        ? []
        : snapshot.NotReady.Select(why => $"This node ({snapshot.Node}) is not accepting requests: {why}");
}
