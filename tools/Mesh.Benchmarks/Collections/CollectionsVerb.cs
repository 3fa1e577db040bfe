using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Collections;

/// <summary><c>collections</c>: whether appends and queries get slower as the data grows.</summary>
internal static class CollectionsVerb
{
    private const int SmallCollection = 100;

    private static readonly Option<int> Size = Options.Number("--size", "The number of keys, and of entries, in the large store.", 1_000_000);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often both stores are measured in turn in each of three runs.", 100);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (size, rounds) = result.GetValue(Quick) ? (10_000, 1) : (result.GetValue(Size), result.GetValue(Rounds));
        var rows = new List<string>();
        foreach (var store in new[] { "PostgreSQL", "SQLite" })
        {
            await using var small = new ArchiveNode(store == "PostgreSQL", size / 10, SmallCollection);
            await using var large = new ArchiveNode(store == "PostgreSQL", size, size);
            await small.StartAsync(cancellationToken);
            await large.StartAsync(cancellationToken);
            var runs = new List<(Figures Small, Figures Large)>();
            for (var run = 0; run < 4; run++)
            {
                runs.Add(await MeasureAsync(small, large, rounds));
            }

            runs.RemoveAt(0); // the warm-up
            rows.Add(Compare(store, "append, p50 µs", runs, figures => figures.AppendMicroseconds));
            rows.Add(Compare(store, "append, allocated bytes", runs, figures => figures.AppendBytes));
            rows.Add(Compare(store, "page of 100 keys, p50 µs", runs, figures => figures.PageMicroseconds));
            rows.Add(Report.Row(store, "building the index, s", $"{small.BuildTime.TotalSeconds:N0}", $"{large.BuildTime.TotalSeconds:N0}", "one run"));
            rows.Add(Report.Row(store, "heap of both nodes at the end, MB", "", $"{GC.GetTotalMemory(forceFullCollection: true) / 1e6:N0}", "one run"));
        }

        return new Findings(
            [
                "# Collections and queries",
                "",
                .. Surroundings.Lines(),
                $"- database: {BenchmarkServer.Version} on the same machine, or SQLite; each commit waits for the disk",
                $"- small store: a collection of {SmallCollection} entries, and {size / 10:N0} keys with one index",
                $"- large store: a collection of {size:N0} entries, and {size:N0} keys with one index",
                $"- method: one node for each store, and one request in flight; 3 runs after a warm-up, each of {rounds} rounds in which both stores "
                + "get 20 appends and 20 queries in turn",
                "",
                .. Report.Head("store", "figure", "small", "large", "ratio"),
                .. rows,
            ],
            IsWhole: true);
    }

    private static async Task<(Figures Small, Figures Large)> MeasureAsync(ArchiveNode small, ArchiveNode large, int rounds)
    {
        var samples = new List<(ArchiveNode Node, double[] Appends, double Bytes, double[] Pages)>();
        foreach (var node in Enumerable.Repeat(new[] { small, large }, rounds).SelectMany(round => round))
        {
            var (appends, bytes) = await node.MeasureAppendsAsync();
            samples.Add((node, appends, bytes, await node.MeasurePagesAsync()));
        }

        return (Summarize(small), Summarize(large));

        Figures Summarize(ArchiveNode node)
        {
            var own = samples.FindAll(sample => sample.Node == node);
            return new(Median(own.SelectMany(sample => sample.Appends)), Median(own.Select(sample => sample.Bytes)), Median(own.SelectMany(sample => sample.Pages)));
        }
    }

    private static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToArray();
        return sorted[sorted.Length / 2];
    }

    private static string Compare(string store, string figure, List<(Figures Small, Figures Large)> runs, Func<Figures, double> read) => Report.Row(
        store,
        figure,
        $"{runs.Min(run => read(run.Small)):N0} to {runs.Max(run => read(run.Small)):N0}",
        $"{runs.Min(run => read(run.Large)):N0} to {runs.Max(run => read(run.Large)):N0}",
        $"{runs.Min(run => read(run.Large) / read(run.Small)):N2} to {runs.Max(run => read(run.Large) / read(run.Small)):N2}");

    private static Command Create()
    {
        var command = new Command("collections", "Appends to a collection, and pages of a query, in a small and a large store.") { Size, Rounds, Quick, Document };
        command.SetAction(async (result, cancellationToken) => Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }

    private sealed record Figures(double AppendMicroseconds, double AppendBytes, double PageMicroseconds);
}
