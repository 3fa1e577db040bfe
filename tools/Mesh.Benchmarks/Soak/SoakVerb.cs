using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Soak;

/// <summary><c>soak</c>: shows whether the rate, the nodes' memory and the tables level off under a constant load.</summary>
internal static class SoakVerb
{
    private static readonly Option<int> Minutes = Options.Number("--minutes", "How long the load runs.", 30);
    private static readonly Option<int> InFlight = Options.Number("--in-flight", "The number of requests in flight.", 32);
    private static readonly Option<int> Latency = Options.Number("--latency", "The milliseconds added to each answer of PostgreSQL.", 1, least: 0);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Three intervals of two seconds: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("soak", "Three nodes under a constant load of stored changes, messages, reminders and events.")
        {
            Minutes, InFlight, Latency, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            BenchmarkServer.PlanLatencies([result.GetValue(Latency)]);
            var load = new Cell(Inside: true, result.GetValue(InFlight)) { LatencyMilliseconds = result.GetValue(Latency) };
            var (intervals, seconds) = result.GetValue(Quick) ? (3, 2) : (result.GetValue(Minutes), 60);
            var samples = await SoakRun.RunAsync(load, intervals, seconds, Console.Error, cancellationToken);
            return Report.Write(SoakReport.Of(load, seconds, samples), result.GetValue(Document));
        });
        return command;
    }
}
