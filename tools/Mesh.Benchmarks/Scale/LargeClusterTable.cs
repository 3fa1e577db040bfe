using System.Globalization;

namespace Mesh.Benchmarks.Scale;

/// <summary>The estimates for clusters that are too large to start here, as a Markdown table.</summary>
internal static class LargeClusterTable
{
    private static readonly (string Name, Func<LargeClusterFigures, string> Cell)[] Columns =
    [
        ("nodes", figures => figures.Nodes.ToString("N0", CultureInfo.InvariantCulture)),
        ("ring: build, ms", figures => Text(figures.RingBuilt.TotalMilliseconds)),
        ("lookup, ns", figures => Text(figures.LookupNanoseconds)),
        ("memory, MB", figures => Text(figures.RingBytes / 1e6)),
        ("full mesh: links out + in", figures => Links(figures.FullMesh)),
        ("messages/s", figures => Text(figures.FullMesh.Messages)),
        ("detector, cores/1,000", figures => Text(1_000 * figures.FullMesh.DetectorCores)),
        ("planned: links out + in", figures => Links(figures.Planned)),
        ("messages/s", figures => Text(figures.Planned.Messages)),
        ("detector, cores/1,000", figures => Text(1_000 * figures.Planned.DetectorCores)),
        ("voter: links out + in", figures => Links(figures.PlannedOfVoter)),
        ("messages/s", figures => Text(figures.PlannedOfVoter.Messages)),
    ];

    /// <summary>Returns the table, with an explanation of its figures.</summary>
    internal static string Of(IEnumerable<LargeClusterFigures> all) =>
        "The estimates are per node, and use Mesh's ring, link plan and failure detector. Messages are the pings, pongs and state"
        + " reports that an idle node sends. They do not include Akka.NET's gossip.\n\n"
        + Row(Columns.Select(column => column.Name))
        + Row(Columns.Select(_ => "---:"))
        + string.Concat(all.Select(figures => Row(Columns.Select(column => column.Cell(figures)))));

    private static string Row(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |\n";

    private static string Links(LinkCost cost) => $"{Text(cost.Out)} + {Text(cost.In)}";

    private static string Text(double value) => value.ToString(
        value >= 100 || value == Math.Floor(value) ? "N0" : value >= 10 ? "0.0" : "0.00", CultureInfo.InvariantCulture);
}
