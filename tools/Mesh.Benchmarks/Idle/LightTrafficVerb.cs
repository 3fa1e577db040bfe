using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Idle;

/// <summary><c>light-traffic</c>: the processor time that a few requests a second add to three idle nodes.</summary>
internal static class LightTrafficVerb
{
    private const int KeyCount = 1_000;
    private const double WarmUpSeconds = 2;

    private static readonly Option<string> Contenders =
        Options.List("--contenders", "The contenders, in this order.", MeshContender.ReplicaReads.Name);
    private static readonly Option<int> Rate = Options.Number("--rate", "Requests per second.", 20);
    private static readonly Option<int> Runs = Options.Number("--runs", "How often all clusters are started.", 3);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each cluster is measured in a run.", 3);
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "The duration of each window.", 10);
    private static readonly Option<int> Passes = Options.Number("--passes", "The maximum number of passes of the warm-up.", 30);
    private static readonly Option<double> JitTimeout = Options.JitTimeout();
    private static readonly Option<DirectoryInfo?> Former = Options.Former();
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.KnownNames));
        var command = new Command("light-traffic", "The processor time that a few requests a second add to three idle nodes.")
        {
            Contenders, Rate, Runs, Rounds, Seconds, Passes, JitTimeout, Former, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Document)));
        return command;
    }

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var contenders = Contestants.FindAll(result.GetValue(Contenders)!, result.GetValue(Former));
        var plan = new Plan(contenders, [new Cell(Inside: true, InFlight: 1)], result.GetValue(Runs), result.GetValue(Seconds), WarmUpSeconds)
        {
            KeyCount = KeyCount,
            Rounds = result.GetValue(Rounds),
            MaxWarmUpPasses = result.GetValue(Passes),
        };
        var jitTimeout = TimeSpan.FromSeconds(result.GetValue(JitTimeout));
        if (result.GetValue(Quick))
        {
            plan = plan with { Runs = 1, Rounds = 1, Seconds = 1, WarmUpSeconds = 1, MaxWarmUpPasses = 1 };
            jitTimeout = TimeSpan.Zero;
        }

        var run = new LightTrafficRun(plan, result.GetValue(Rate), jitTimeout, Console.Error);
        await run.RunAsync(cancellationToken);
        return LightTrafficReport.Of(plan, result.GetValue(Rate), jitTimeout, run);
    }
}
