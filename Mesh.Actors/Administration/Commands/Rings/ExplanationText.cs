using System.Globalization;
using Mesh.FailureDetection;
using Mesh.Inspection;
using Mesh.Routing;

namespace Mesh.Administration;

/// <summary>Formats a route's explanation for 80 columns: labelled lines, the preference list and the suspects.</summary>
internal static class ExplanationText
{
    /// <summary>Formats the explanation.</summary>
    /// <param name="route">Input and result of the routing decision.</param>
    /// <param name="observer">The node that explains the route; others may judge their peers differently.</param>
    /// <param name="ringAgreement">Which nodes have the same ring.</param>
    public static IEnumerable<OutputPart> Parts(RouteExplanation route, string observer, RingAgreementText ringAgreement) =>
    [
        .. LabelledText.Parts("Request", $"{route.Service} / {route.Key}"),
        .. LabelledText.Parts("Routed to", route.Chosen),
        .. LabelledText.Parts("Because", route.Rule),
        .. route.Obstacle is { } obstacle ? LabelledText.Parts("Problem", obstacle, Tone.Bad) : [],
        .. route.Reads is { } reads ? LabelledText.Parts("Reads", reads) : [],
        .. LabelledText.Parts("Fallback", Fallbacks(route)),
        .. LabelledText.Parts("Owner", route.Owner),
        .. LabelledText.Parts("Position", Invariant(
            $"{route.Position:x16} (hash of the key), {RingFraction(route.Position):P2} around the ring")),
        .. LabelledText.Parts("Ring", Invariant(
            $"digest {route.RingDigest:x16}, local version {route.RingVersion}, {Count(route.PreferenceList.Length)}")),
        .. ringAgreement.Parts(),
        .. LabelledText.Parts("Policy", $"{route.Policy}, affinity {route.Affinity}"),
        .. LabelledText.Parts("Seen by", observer),
        Output.LineOf(""),
        .. PreferenceTable.Of(route),
        .. Notes(route),
    ];

    private static string Fallbacks(RouteExplanation route) => route.Next is { } next
        ? string.Join(", then ", [next, .. route.Then])
        : route.Affinity == "strict"
            ? "none while the owner answers; stored keys move if it is silent, and keys in memory wait until it is removed"
            : "none: there is no other candidate";

    private static IEnumerable<OutputPart> Notes(RouteExplanation route)
    {
        OutputPart[] notes =
        [
            .. route.PreferenceList.Where(one => one.Suspicion.IsSuspect)
                .SelectMany(one => LabelledText.Paragraph(SuspectLine(one), Tone.Bad)),
            .. route.PreferenceList.Where(one => one.Ejected)
                .SelectMany(one => LabelledText.Paragraph(
                    $"{one.Node} is ejected from routing, because its requests keep failing.", Tone.Bad)),
            .. route.PreferenceList.Where(one => one.Draining)
                .SelectMany(one => LabelledText.Paragraph($"{one.Node} is draining and accepts no new work.", Tone.Doubtful)),
            .. route.PreferenceList.Where(one => one.KeyShare < 1).SelectMany(one => LabelledText.Paragraph(
                Invariant($"{one.Node} is warming up and currently receives {one.KeyShare:P0} of its keys."), Tone.Doubtful)),
        ];
        return notes is [] ? [] : [Output.LineOf(""), .. notes];
    }

    private static string SuspectLine(RouteCandidate candidate) => candidate.Suspicion.Cause switch
    {
        SuspicionCause.NeverConnected => $"{candidate.Node} is suspect: this node has not connected to it yet.",
        SuspicionCause.ConnectionLost => $"{candidate.Node} is suspect: its connection was lost.",
        SuspicionCause.PingUnanswered => $"{candidate.Node} is suspect: it did not answer a ping in time.",
        SuspicionCause.PhiAboveThreshold => $"{candidate.Node} is suspect: it has been silent for too long (phi is above the threshold).",
        SuspicionCause.Unreachable =>
            $"{candidate.Node} is suspect: the cluster reports it as unreachable, and this node has no direct link to it.",
        SuspicionCause.CheckFailed => $"{candidate.Node} is suspect: its health check failed.",
        SuspicionCause.ThreadPoolStarved => $"{candidate.Node} stands aside: its thread pool is starved.",
        SuspicionCause.StoreLost => $"{candidate.Node} stands aside: it cannot reach the database.",
        SuspicionCause.StoreSlow => $"{candidate.Node} stands aside: its connection to the database is slow.",
        SuspicionCause.DataPortUnreachable => $"{candidate.Node} stands aside: another replica cannot reach its data port.",
        _ => $"{candidate.Node} is suspect.",
    };

    private static double RingFraction(ulong position) => position / Math.Pow(2, 64);

    private static string Count(int nodes) => nodes == 1 ? "1 node" : $"{nodes} nodes";

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
