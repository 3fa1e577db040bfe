using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Request rate of one key, summed over all nodes.</summary>
/// <param name="Service">The service.</param>
/// <param name="Key">The key.</param>
/// <param name="PerSecond">Upper bound of its requests per second.</param>
/// <param name="AtLeast">Lower bound of its requests per second.</param>
/// <param name="Share">Its fraction of the service's requests with a key, 0 to 1.</param>
/// <param name="Nodes">The nodes that receive them, busiest first.</param>
internal sealed record HotKey(
    string Service, string Key, double PerSecond, double AtLeast, double Share, ImmutableArray<string> Nodes)
{
    /// <inheritdoc cref="KeyRate.WaitsForCommits"/>
    public bool WaitsForCommits { get; init; }

    /// <summary>Merges the answers of all nodes; returns the busiest keys, busiest first.</summary>
    public static ImmutableArray<HotKey> Of(ImmutableArray<NodeAnswer<BusiestKeysAnswer>> answers, int count)
    {
        var traffic = answers.SelectMany(one => (one.Value?.Services ?? []).Select(service => (one.Node, Traffic: service))).ToArray();
        var totals = traffic.GroupBy(one => one.Traffic.Service).ToDictionary(group => group.Key, group => group.Sum(one => one.Traffic.PerSecond));
        return
        [
            .. traffic.SelectMany(one => one.Traffic.Keys.Select(key => (one.Node, one.Traffic.Service, Rate: key)))
                .GroupBy(one => (one.Service, one.Rate.Key))
                .Select(group => new HotKey(
                    group.Key.Service,
                    group.Key.Key,
                    group.Sum(one => one.Rate.PerSecond),
                    group.Sum(one => one.Rate.AtLeast),
                    group.Sum(one => one.Rate.PerSecond) / Math.Max(totals[group.Key.Service], double.Epsilon),
                    [.. group.OrderByDescending(one => one.Rate.PerSecond).ThenBy(one => one.Node, StringComparer.Ordinal).Select(one => one.Node)])
                {
                    WaitsForCommits = group.Any(one => one.Rate.WaitsForCommits),
                })
                .OrderByDescending(one => one.PerSecond)
                .ThenBy(one => one.Service, StringComparer.Ordinal)
                .ThenBy(one => one.Key, StringComparer.Ordinal)
                .Take(count),
        ];
    }
}

/// <summary>Formats the busiest keys.</summary>
internal static class HotKeysText
{
    private const int KeyChars = 24;
    private const double Noteworthy = 0.1; // of a service's requests: such a key is a large part of one node's work

    public static Output Of(ImmutableArray<HotKey> keys, ImmutableArray<NodeAnswer<BusiestKeysAnswer>> answers) => new(
        JsonSerializer.SerializeToNode(Document(keys, answers), StateJson.RelaxedEscaping.HotKeysDocument),
        [
            .. keys.IsEmpty
                ? [Output.LineOf("No requests with a key were received recently.")]
                : Output.Table(
                    [new("SERVICE"), new("KEY"), new("NODE"), new("REQUESTS/S", true), new("AT LEAST", true), new("SHARE", true)],
                    keys.Select(Row)),
            .. keys.Where(key => key.WaitsForCommits).DistinctBy(key => key.Service)
                .SelectMany(SuggestSharedCommits).Select(line => Output.LineOf(line)),
            .. UnansweredNodes.Lines(answers),
        ]);

    private static string[] SuggestSharedCommits(HotKey key) =>
    [
        "",
        $"Calls to {TerminalText.Escape(key.Service)}/{Shortened(TerminalText.Escape(key.Key))} wait for each other's commits.",
        "If the service's methods have no side effects outside Mesh, set",
        $"mesh.services.{TerminalText.Escape(key.Service)}.shared-commits = on.",
    ];

    private static ImmutableArray<OutputSpan> Row(HotKey key) =>
    [
        TerminalText.Escape(key.Service),
        Shortened(TerminalText.Escape(key.Key)),
        key.Nodes.Length == 1 ? key.Nodes[0] : $"{key.Nodes[0]} +{key.Nodes.Length - 1}",
        RateText.Text(key.PerSecond),
        RateText.Text(key.AtLeast),
        new(key.Share.ToString("0.0 %", CultureInfo.InvariantCulture), key.Share >= Noteworthy ? Tone.Doubtful : Tone.Plain),
    ];

    private static string Shortened(string key) => key.Length <= KeyChars ? key : $"{key[..(KeyChars - 3)]}...";

    private static HotKeysDocument Document(ImmutableArray<HotKey> keys, ImmutableArray<NodeAnswer<BusiestKeysAnswer>> answers) => new(
        [
            .. keys.Select(key => new HotKeyDocument(
                key.Service,
                key.Key,
                key.Nodes,
                RateText.Rounded(key.PerSecond),
                RateText.Rounded(key.AtLeast),
                Math.Round(key.Share, 4))
            {
                WaitsForCommits = key.WaitsForCommits,
            }),
        ],
        UnansweredNodes.Documents(answers));
}
