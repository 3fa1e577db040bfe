using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Reports;

/// <summary>The figures of all contenders under all loads.</summary>
internal static class LoopTable
{
    private static readonly Column DatabaseColumn = new("PostgreSQL's CPU µs per request", figures => figures.DatabaseMicroseconds, "N0");

    private static readonly Column[] Columns =
    [
        new("requests/s", figures => figures.PerSecond, "N0"),
        new("p50 µs", figures => figures.P50, "N0"),
        new("p99 µs", figures => figures.P99, "N0"),
        new("nodes' CPU µs per request", figures => figures.NodeMicroseconds, "N1"),
        DatabaseColumn,
        new("caller's bytes per request", figures => figures.AllocatedBytes, "N0"),
        new("peak MB of a node", figures => figures.PeakMegabytes, "N0"),
        new("JIT time", figures => figures.JitShare, "P1"),
        new("CPUs used by other processes", figures => figures.OtherProcessors, "N2"),
    ];

    internal static IEnumerable<string> Lines(Medians medians)
    {
        var hasDatabase = medians.Cells.Any(cell => cell.LatencyMilliseconds is not null);
        Column[] columns = [.. Columns.Where(column => hasDatabase || column != DatabaseColumn)];
        var rows =
            from cell in medians.Cells
            from contender in medians.Contenders
            where medians.Of(contender, cell, figures => figures.PerSecond) is not null
            select Report.Row(
            [
                $"{cell}",
                contender,
                .. columns.Select(column => medians.Of(contender, cell, column.Figure)!.Value.Median.ToString(column.Format, null)),
                $"{medians.CountFailed(contender, cell):N0}",
            ]);
        return
        [
            "## All figures",
            "",
            "Each figure is the median of the runs. Failed requests are the total.",
            "",
            .. Report.Head(["load", "contender", .. columns.Select(column => column.Title), "failed"]),
            .. rows,
            "",
        ];
    }

    private sealed record Column(string Title, Func<LoopFigures, double> Figure, string Format);
}
