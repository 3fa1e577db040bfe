using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Formats the request rates of all nodes; each output replaces the one before.</summary>
internal static class TopText
{
    private const string Suspect = "suspect";

    private static readonly OutputSpan Nothing = new("-", Tone.Faint);

    /// <param name="at">Time of the latest answers.</param>
    /// <param name="before">The previous answers of the nodes.</param>
    /// <param name="now">Their latest answers.</param>
    public static Output Of(
        DateTimeOffset at, ImmutableArray<NodeAnswer<TrafficAnswer>> before, ImmutableArray<NodeAnswer<TrafficAnswer>> now)
    {
        var rates = NodeRates.Between(before, now);
        var opinions = now.SelectMany(one => one.Value?.Opinions.Peers ?? [])
            .GroupBy(peer => peer.Node)
            .ToDictionary(group => group.Key, group => group.MaxBy(peer => (peer.State == Suspect, peer.Phi ?? double.MaxValue))!);
        string[] isNew = [.. now.Where(one => one.Value is not null && rates.All(rate => rate.Node != one.Node)).Select(one => one.Node)];
        return new(
            JsonOf(Document(at, rates, opinions, now)),
            [
                new OutputPart { Picture = true },
                Summary(at, rates),
                Output.LineOf(),
                .. Output.Table(
                    [
                        new("NODE"), new("SENT/S", true), new("FAILED/S", true), new("RETRY/S", true), new("P50 MS", true),
                        new("P99 MS", true), new("IN FLIGHT", true), new("RUN/S", true), new("PHI", true),
                    ],
                    now.Select(one => Row(one.Node, rates.FirstOrDefault(rate => rate.Node == one.Node), opinions.GetValueOrDefault(one.Node)))),
                .. isNew.Select(node => Output.LineOf(new OutputSpan($"{node}: just started, so it has no rates yet.", Tone.Doubtful))),
                .. UnansweredNodes.Lines(now),
            ]);
    }

    private static OutputPart Summary(DateTimeOffset at, ImmutableArray<NodeRates> rates)
    {
        var failed = rates.Sum(one => one.Failed);
        return Output.LineOf(
            at.ToString("HH:mm:ss 'UTC: '", CultureInfo.InvariantCulture),
            $"{rates.Length} {(rates.Length == 1 ? "node" : "nodes")}, {RateText.Text(rates.Sum(one => one.Sent))} requests/s, ",
            new OutputSpan($"{RateText.Text(failed)} failed/s", failed > 0 ? Tone.Bad : Tone.Good),
            ".");
    }

    // A node that does not answer keeps its row: what the others think of it matters most then.
    private static ImmutableArray<OutputSpan> Row(string node, NodeRates? rates, PeerOpinion? opinion) =>
        [node, .. rates is null ? Enumerable.Repeat(Nothing, 7) : Cells(rates), Phi(opinion)];

    private static IEnumerable<OutputSpan> Cells(NodeRates one) =>
    [
        RateText.Text(one.Sent),
        new(RateText.Text(one.Failed), one.Failed > 0 ? Tone.Bad : Tone.Plain),
        new(RateText.Text(one.Retries), one.Retries > 0 ? Tone.Doubtful : Tone.Plain),
        Milliseconds(one.P50),
        Milliseconds(one.P99),
        one.Now.InFlight.ToString("N0", CultureInfo.InvariantCulture),
        RateText.Text(one.Came),
    ];

    private static string Milliseconds(TimeSpan? took) => took is { } time
        ? time.TotalMilliseconds.ToString(time.TotalMilliseconds < 10 ? "0.00" : "N0", CultureInfo.InvariantCulture)
        : "-";

    private static OutputSpan Phi(PeerOpinion? opinion) => opinion switch
    {
        null => Nothing,
        { State: Suspect } => new($"! {PhiText(opinion)}", Tone.Bad),
        _ => new(PhiText(opinion), opinion.Phi >= 1 ? Tone.Doubtful : Tone.Plain),
    };

    private static string PhiText(PeerOpinion opinion) => opinion.Phi is { } phi ? phi.ToString("0.0", CultureInfo.InvariantCulture) : "inf";

    private static JsonObject JsonOf(TopDocument document)
    {
        var json = JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.TopDocument)!.AsObject();
        json["at"] = document.At; // written as a time, its plus sign is not escaped
        return json;
    }

    private static TopDocument Document(
        DateTimeOffset at,
        ImmutableArray<NodeRates> rates,
        Dictionary<string, PeerOpinion> opinions,
        ImmutableArray<NodeAnswer<TrafficAnswer>> now) => new(
            at,
            [
                .. rates.Select(one => new NodeRatesDocument(
                    one.Node,
                    Math.Round(one.Seconds, 3),
                    RateText.Rounded(one.Sent),
                    RateText.Rounded(one.Failed),
                    RateText.Rounded(one.Retries),
                    one.P50?.TotalMilliseconds,
                    one.P99?.TotalMilliseconds,
                    one.Now.InFlight,
                    RateText.Rounded(one.Came),
                    one.Now.Running,
                    opinions.GetValueOrDefault(one.Node)?.Phi,
                    opinions.GetValueOrDefault(one.Node)?.State == Suspect)),
            ],
            UnansweredNodes.Documents(now));
}
