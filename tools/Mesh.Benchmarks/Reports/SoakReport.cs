using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Soak;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>soak</c> as a document.</summary>
internal static class SoakReport
{
    private static readonly (string Title, Func<SoakSample, double> Figure, string Format)[] Columns =
    [
        ("requests/s", sample => sample.Figures.PerSecond, "N0"),
        ("p99 ms", sample => sample.Figures.P99 / 1e3, "N1"),
        ("resident MB of a node", sample => sample.ResidentBytes / 1e6, "N0"),
        ("live heap MB of a node", sample => sample.LiveBytes / 1e6, "N1"),
        ("state table MB", sample => sample.Tables.StateBytes / 1e6, "N1"),
        ("reply tables MB", sample => sample.Tables.ReplyBytes / 1e6, "N0"),
        ("message table MB", sample => sample.Tables.MessageBytes / 1e6, "N1"),
        ("other tables MB", sample => sample.Tables.OtherBytes / 1e6, "N1"),
        ("waiting messages", sample => sample.Tables.WaitingMessages, "N0"),
    ];

    internal static Findings Of(Cell load, double intervalSeconds, ImmutableArray<SoakSample> samples)
    {
        ImmutableArray<string> faults =
        [
            .. samples.Index().Where(sample => sample.Item.Figures.Failed > 0).Select(
                sample => $"interval {sample.Index + 1}: {sample.Item.Figures.Failed:N0} requests failed ({sample.Item.Figures.Fault})"),
        ];
        var thirds = samples.Index().Chunk((samples.Length + 2) / 3);
        return new Findings(
            [
                "# Soak test",
                "",
                .. Surroundings.Lines(),
                DurableReport.DatabaseLine,
                $"- load: closed loop, {load}, {Workload.KeyCount:N0} keys; {Plan.Nodes} nodes on loopback, the caller in one of them;"
                    + $" {samples.Length} intervals of {intervalSeconds} s, without a warm-up",
                "- memory: the live heap is that of one node after a forced garbage collection; resident memory is the mean of the other nodes",
                $"- requests: {samples.Sum(sample => sample.Figures.PerSecond * intervalSeconds):N0}, of which"
                    + $" {samples.Sum(sample => sample.Figures.Failed):N0} failed",
                "",
                $"- **{MeshContender.Soak.Name}**: {MeshContender.Soak.Description}",
                "",
                "## Means of each third",
                "",
                .. Report.Head(["intervals", .. Columns.Select(column => column.Title)]),
                .. thirds.Select(third => Row($"{third[0].Index + 1} to {third[^1].Index + 1}", [.. third.Select(sample => sample.Item)])),
                "",
                "## Each interval",
                "",
                .. Report.Head(["interval", .. Columns.Select(column => column.Title)]),
                .. samples.Select((sample, index) => Row($"{index + 1}", [sample])),
                "",
                .. Report.Faults(faults),
            ],
            faults.IsEmpty);
    }

    private static string Row(string label, SoakSample[] samples) =>
        Report.Row([label, .. Columns.Select(column => samples.Average(column.Figure).ToString(column.Format, null))]);
}
