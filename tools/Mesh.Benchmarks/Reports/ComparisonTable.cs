using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Reports;

/// <summary>Compares two contenders under each load, as the range over the runs.</summary>
internal static class ComparisonTable
{
    /// <summary>Returns a table for each pair of contenders that do the same work.</summary>
    internal static IEnumerable<string> Lines(Medians medians) =>
        Contestants.FindPairs(medians.Contenders).SelectMany(pair => Lines(medians, pair.Contender, pair.Other));

    /// <summary>Returns the table for one pair.</summary>
    internal static IEnumerable<string> Lines(Medians medians, string contender, string other) =>
    [
        $"## {contender} compared with {other}",
        "",
        .. Report.Head("load", $"{contender}, requests/s", $"{other}, requests/s", "ratio of requests/s", "ratio of p50", "ratio of CPU time"),
        .. medians.Cells.Select(cell => Report.Row(
            $"{cell}",
            Format(medians.Of(contender, cell, figures => figures.PerSecond), "N0"),
            Format(medians.Of(other, cell, figures => figures.PerSecond), "N0"),
            Format(medians.Ratio(contender, other, cell, figures => figures.PerSecond), "N2"),
            Format(medians.Ratio(contender, other, cell, figures => figures.P50), "N2"),
            Format(medians.Ratio(contender, other, cell, figures => figures.NodeMicroseconds + figures.DatabaseMicroseconds), "N2"))),
        "",
    ];

    private static string Format(Spread? spread, string format) => spread?.ToRange(format) ?? "not measured";
}
