using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Formats every node's opinion of every other: as a matrix if it fits, otherwise only the noteworthy pairs.</summary>
internal static class SuspicionMatrix
{
    private const int Width = 80;
    private const int BetweenColumns = 2;
    private const string Suspect = "suspect";
    private const string Unlinked = "unlinked";

    // From this phi on a pair is highlighted: a silence this long has one chance in ten.
    private const double Noteworthy = 1;

    /// <summary>Formats the answers.</summary>
    /// <param name="answers">One per node, sorted by name.</param>
    public static Output Of(ImmutableArray<NodeAnswer<OpinionsAnswer>> answers)
    {
        string[] observed =
        [
            .. answers.Select(one => one.Node)
                .Concat(answers.SelectMany(one => one.Value?.Peers ?? []).Select(peer => peer.Node))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];
        var doubts = answers.Sum(one => one.Value?.Peers.Count(IsSuspect) ?? 0);
        var fits = Fits(observed, answers);
        return new(
            JsonSerializer.SerializeToNode(Document(answers), StateJson.RelaxedEscaping.SuspicionsDocument),
            [
                Summary(doubts, answers),
                .. fits ? Matrix(observed, answers) : Pairs(answers),
                .. Reasons(fits, answers),
                .. UnansweredNodes.Lines(answers),
            ]);
    }

    private static OutputPart Summary(int doubts, ImmutableArray<NodeAnswer<OpinionsAnswer>> answers)
    {
        var asked = answers.Count(one => one.Value is not null);
        var who = asked == 1 ? "1 node" : $"{asked} nodes";
        return doubts == 0
            ? Output.LineOf(new OutputSpan($"No suspicions among {who} that answered.", Tone.Good))
            : Output.LineOf(new OutputSpan($"{doubts} {(doubts == 1 ? "suspicion" : "suspicions")} among {who} that answered.", Tone.Bad));
    }

    private static bool Fits(string[] observed, ImmutableArray<NodeAnswer<OpinionsAnswer>> answers)
    {
        var left = answers.Select(one => one.Node.Length).DefaultIfEmpty(0).Max();
        var cells = observed.Sum(name => BetweenColumns + Math.Max(name.Length, LongestCell(name, answers)));
        return Math.Max(left, "OBSERVER".Length) + cells <= Width && answers.All(one => one.Value is not { LeftOut: > 0 });
    }

    private static int LongestCell(string observed, ImmutableArray<NodeAnswer<OpinionsAnswer>> answers) =>
        answers.Max(one => Cell(one, observed).Text.Length);

    private static IEnumerable<OutputPart> Matrix(string[] observed, ImmutableArray<NodeAnswer<OpinionsAnswer>> answers) =>
    [
        Output.LineOf("Phi (suspicion level) of each column's node, as seen by each row. ! = suspect"),
        Output.LineOf(),
        .. Output.Table(
            [new("OBSERVER"), .. observed.Select(name => new OutputColumn(name, ToTheRight: true))],
            answers.Select(one => (ImmutableArray<OutputSpan>)[one.Node, .. observed.Select(name => Cell(one, name))])),
    ];

    private static OutputSpan Cell(NodeAnswer<OpinionsAnswer> observer, string observed)
    {
        if (observer.Node == observed)
        {
            return new("-", Tone.Faint);
        }

        return observer.Value?.Peers.FirstOrDefault(peer => peer.Node == observed) switch
        {
            null => new("?", observer.Value is null ? Tone.Bad : Tone.Doubtful),
            { State: Unlinked } => new(Unlinked, Tone.Faint),
            { State: Suspect } peer => new($"! {Phi(peer)}", Tone.Bad),
            { Phi: >= Noteworthy } peer => new(Phi(peer), Tone.Doubtful),
            { } peer => new(Phi(peer), Tone.Good),
        };
    }

    private static IEnumerable<OutputPart> Pairs(ImmutableArray<NodeAnswer<OpinionsAnswer>> answers)
    {
        var pairs = answers
            .SelectMany(one => (one.Value?.Peers ?? []).Select(peer => (Observer: one.Node, Peer: peer)))
            .Where(pair => IsSuspect(pair.Peer) || pair.Peer.Phi >= Noteworthy)
            .Select(pair => (ImmutableArray<OutputSpan>)
            [
                pair.Observer,
                pair.Peer.Node,
                new(Phi(pair.Peer), IsSuspect(pair.Peer) ? Tone.Bad : Tone.Doubtful),
                IsSuspect(pair.Peer) ? new($"suspect, {pair.Peer.Cause}", Tone.Bad) : new("healthy"),
            ])
            .ToArray();
        return pairs is []
            ? [Output.LineOf("No node has a phi (suspicion level) of 1 or higher.")]
            :
            [
                Output.LineOf("Pairs with a suspicion, or with a phi (suspicion level) of 1 or higher:"),
                Output.LineOf(),
                .. Output.Table([new("OBSERVER"), new("OBSERVED"), new("PHI", true), new("STATE")], pairs),
            ];
    }

    // The list of pairs already shows the causes.
    private static IEnumerable<OutputPart> Reasons(bool fits, ImmutableArray<NodeAnswer<OpinionsAnswer>> answers)
    {
        OutputPart[] lines =
        [
            .. from one in fits ? answers : []
               from peer in one.Value?.Peers ?? []
               where IsSuspect(peer)
               orderby one.Node, peer.Node
               select Output.LineOf(new OutputSpan($"{one.Node} suspects {peer.Node}: {peer.Cause}.", Tone.Bad)),
            .. from one in answers
               where one.Value is { Doubt: > 1 }
               select Output.LineOf(new OutputSpan(
                   $"{one.Node} is starved of CPU, and has multiplied its detection timeouts by {one.Value!.Doubt}.", Tone.Doubtful)),
        ];
        return lines is [] ? [] : [Output.LineOf(), .. lines];
    }

    private static bool IsSuspect(PeerOpinion peer) => peer.State == Suspect;

    private static string Phi(PeerOpinion peer) => peer.Phi is { } phi ? phi.ToString("0.0", CultureInfo.InvariantCulture) : "inf";

    private static SuspicionsDocument Document(ImmutableArray<NodeAnswer<OpinionsAnswer>> answers) => new(
        [
            .. answers.Where(one => one.Value is not null)
                .Select(one => new ObserverDocument(one.Node, one.Value!.Doubt, one.Value.Peers, one.Value.LeftOut)),
        ],
        UnansweredNodes.Documents(answers));
}
