using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Workflows;

/// <summary><c>workflows</c>: the speed of workflows beside DBOS, and the cost of long and of sleeping instances.</summary>
internal static class WorkflowsVerb
{
    private const int ShortSteps = 50;

    private static readonly Option<DirectoryInfo?> Dbos = new("--dbos") { Description = "A folder in which npm has installed @dbos-inc/dbos-sdk." };
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each figure is measured.", 4);
    private static readonly Option<int> Seconds = Options.Number("--seconds", "The length of each measurement.", 5);
    private static readonly Option<int> Sleeping = Options.Number("--sleeping", "Measures only the memory for this many sleeping instances.", 0);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        await using var mesh = new WorkflowNode();
        await mesh.StartAsync(cancellationToken);
        List<string> lines = ["# Workflows", "", .. Surroundings.Lines(), $"- database: {BenchmarkServer.Version} on the same machine; each commit waits for the disk"];
        var isQuick = result.GetValue(Quick);
        if (result.GetValue(Sleeping) == 0)
        {
            using var dbos = result.GetValue(Dbos) is { } folder ? new DbosPeer(folder) : null;
            var (rounds, seconds) = isQuick ? (1, 0.2) : (result.GetValue(Rounds), result.GetValue(Seconds));
            lines.AddRange(await CompareAsync(mesh, dbos, rounds, seconds));
            lines.AddRange(await MeasureLongAsync(mesh, rounds, longSteps: isQuick ? 100 : 5_000));
        }

        if (isQuick || result.GetValue(Sleeping) > 0)
        {
            var most = isQuick ? 100 : result.GetValue(Sleeping);
            lines.AddRange(["", .. Report.Head("sleeping instances", "heap of the node, MB")]);
            foreach (var count in isQuick ? [most] : new[] { most / 100, most / 10, most })
            {
                lines.Add(Report.Row($"{count:N0}", $"{await mesh.MeasureSleepingAsync(count, cancellationToken) / 1e6:N1}"));
            }
        }

        return new([.. lines], IsWhole: true);
    }

    private static async Task<string[]> CompareAsync(WorkflowNode mesh, DbosPeer? dbos, int rounds, double seconds)
    {
        await mesh.MeasureAsync(inFlight: 64, 8 * seconds); // on two busy processors, the JIT compiler needs about 30 s
        await (dbos?.MeasureAsync(inFlight: 64, 2 * seconds) ?? Task.CompletedTask);
        var runs = new List<(int InFlight, LoadResult Mesh, LoadResult? Dbos)>();
        foreach (var inFlight in Enumerable.Repeat<int[]>([1, 64], rounds).SelectMany(round => round))
        {
            runs.Add((inFlight, await mesh.MeasureAsync(inFlight, seconds), dbos is null ? null : await dbos.MeasureAsync(inFlight, seconds)));
        }

        return
        [
            $"- peer: {(dbos is null ? "none" : $"DBOS {dbos.Version}")}",
            $"- method: workflows of three steps, each started and awaited; after a warm-up of {8 * seconds} s for Mesh and {2 * seconds} s for DBOS, "
            + $"{rounds} rounds of {seconds} s for each contender in turn",
            "",
            .. Report.Head("figure", "Mesh", "DBOS", "Mesh / DBOS"),
            Row("workflows per second, 64 in flight", inFlight: 64, load => load.PerSecond, "N0"),
            Row("p50 with 1 in flight, ms", inFlight: 1, load => load.MedianMilliseconds, "N1"),
        ];

        string Row(string figure, int inFlight, Func<LoadResult, double> read, string format)
        {
            var own = runs.FindAll(run => run.InFlight == inFlight);
            return Report.Row(
                figure,
                FormatRange(own.Select(run => read(run.Mesh)), format),
                dbos is null ? "" : FormatRange(own.Select(run => read(run.Dbos!)), format),
                dbos is null ? "" : FormatRange(own.Select(run => read(run.Mesh) / read(run.Dbos!)), "N2"));
        }
    }

    /// <summary>Both lengths run the same total number of steps in each round.</summary>
    private static async Task<string[]> MeasureLongAsync(WorkflowNode mesh, int rounds, int longSteps)
    {
        var runs = new List<(double Short, double Long)>();
        for (var round = 0; round < rounds; round++)
        {
            var shortOnes = TimeSpan.Zero;
            for (var steps = 0; steps < longSteps; steps += ShortSteps)
            {
                shortOnes += await mesh.RunAsync(ShortSteps);
            }

            runs.Add((shortOnes.TotalMicroseconds / longSteps, (await mesh.RunAsync(longSteps)).TotalMicroseconds / longSteps));
        }

        return
        [
            "",
            .. Report.Head("figure", $"{ShortSteps} steps", $"{longSteps:N0} steps", "ratio"),
            Report.Row(
                "time for each step, µs",
                FormatRange(runs.Select(run => run.Short), "N0"),
                FormatRange(runs.Select(run => run.Long), "N0"),
                FormatRange(runs.Select(run => run.Long / run.Short), "N2")),
        ];
    }

    private static string FormatRange(IEnumerable<double> values, string format)
    {
        double[] sorted = [.. values.Order()];
        return $"{sorted[0].ToString(format, null)} to {sorted[^1].ToString(format, null)}";
    }

    private static Command Create()
    {
        var command = new Command("workflows", "Workflows of three steps beside DBOS, long workflows, and sleeping instances.")
        {
            Dbos, Rounds, Seconds, Sleeping, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) => Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }
}
