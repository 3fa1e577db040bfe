using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Http;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>startup</c> as a document.</summary>
internal static class StartupReport
{
    internal static Findings Of(int rounds, ImmutableArray<StartUp> all, IReadOnlyDictionary<string, Spread> seconds) =>
        new([.. Lines(rounds, all, seconds)], IsWhole: true);

    private static IEnumerable<string> Lines(int rounds, ImmutableArray<StartUp> all, IReadOnlyDictionary<string, Spread> seconds) =>
    [
        "# Startup time until the first reply",
        "",
        .. Surroundings.Lines(),
        $"- {rounds} starts of each, in turn; medians",
        "",
        .. all.Select(one => $"- **{one.Name}**: {one.Description}"),
        "",
        .. Report.Head("what", "seconds [min-max]"),
        .. all.Select(one => Report.Row(one.Name, Text(seconds[one.Name]))),
    ];

    private static string Text(Spread seconds) => $"{seconds.Median:N3} [{seconds.Least:N3}-{seconds.Most:N3}]";
}
