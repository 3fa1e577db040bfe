using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Timers;

/// <summary><c>timers</c>: how late the ticks of many keys are on one node.</summary>
internal static class TimersVerb
{
    private static readonly Option<int> Keys = Options.Number("--keys", "The number of keys, each with one timer.", 10_000);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often a new node is measured for each kind of state.", 3);
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "The time of the warm-up, and of each measurement.", 8);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (keys, rounds, seconds) = result.GetValue(Quick) ? (100, 1, 1) : (result.GetValue(Keys), result.GetValue(Rounds), result.GetValue(Seconds));
        var runs = new List<(string Store, TimerFigures Figures)>();
        string[] stores = ["memory", "sqlite"];
        foreach (var store in Enumerable.Repeat(stores, rounds).SelectMany(round => round))
        {
            runs.Add((store, await TimersRun.RunAsync(store, keys, TimeSpan.FromSeconds(seconds), cancellationToken)));
        }

        return new Findings(
            [
                "# Timers",
                "",
                .. Surroundings.Lines(),
                $"- load: one node; {keys:N0} keys, each with a timer of {TickService.Period.TotalMilliseconds} ms whose tick changes a live object",
                $"- method: {rounds} runs for each store, in turn; {seconds} s after a warm-up of the same length; a skipped tick counts as late",
                "",
                .. Report.Head("store", "ticks within 20 ms, %", "p50 delay, ms", "p99 delay, ms", "processors used"),
                .. runs.GroupBy(run => run.Store, run => run.Figures).Select(store => Report.Row(
                    store.Key,
                    Range(store, figures => figures.OnTimeShare * 100),
                    Range(store, figures => figures.MedianDelayMs),
                    Range(store, figures => figures.P99DelayMs),
                    Range(store, figures => figures.Processors))),
            ],
            IsWhole: true);
    }

    private static string Range(IEnumerable<TimerFigures> runs, Func<TimerFigures, double> read) => $"{runs.Min(read):0.00} to {runs.Max(read):0.00}";

    private static Command Create()
    {
        var command = new Command("timers", "The delay of timer ticks on one node.") { Keys, Rounds, Seconds, Quick, Document };
        command.SetAction(async (result, cancellationToken) => Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }
}
