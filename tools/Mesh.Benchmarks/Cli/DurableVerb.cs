using System.CommandLine;
using System.Globalization;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>durable</c>: requests that are answered when what they changed is in PostgreSQL.</summary>
internal static class DurableVerb
{
    private static readonly Option<string> Contenders = Options.List(
        "--contenders", "Who takes part, in this order.", Contestants.Names(Contestants.Stored, ","));

    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each is started and measured.", 5);
    private static readonly Option<string> InFlight = Options.List("--in-flight", "The loads.", "1,64,1024");
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "How long each load is measured.", 4);
    private static readonly Option<double> WarmUp = Options.Seconds("--warm-up", "How long each load runs before.", 4);
    private static readonly Option<int> Keys = Options.Number("--keys", "How many keys the memory of a key is measured with; 0 for none.", 50_000, least: 0);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "One round, one second for each load: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();
    private static readonly Option<bool> SideBySide = Options.SideBySide();

    internal static Command Command { get; } = Create();

    internal static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var plan = PlanOf(result);
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellation);
        var keys = result.GetValue(Quick) ? Math.Min(1_000, result.GetValue(Keys)) : result.GetValue(Keys);
        var memory = new KeysRun(keys == 0 ? [] : Contestants.WithStoredKeys, keys, Console.Error);
        var found = await memory.RunAsync(cancellation);
        return DurableReport.Of(plan, new Medians(run.Samples), keys, found, [.. run.Faults, .. memory.Faults]);
    }

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.Names(Contestants.Stored, ", ")));
        InFlight.Validators.Add(Options.All("--in-flight", ClusterVerb.IsLoad, ClusterVerb.Loads));
        var command = new Command("durable", "Three nodes of each contender that keep state in PostgreSQL, asked as fast as they answer.")
        {
            Contenders, Rounds, InFlight, Seconds, WarmUp, Keys, SideBySide, Quick, Document,
        };
        command.SetAction(async (result, cancellation) =>
            Report.Write(await RunAsync(result, cancellation), result.GetValue(Document)));
        return command;
    }

    private static Plan PlanOf(ParseResult result)
    {
        var quick = result.GetValue(Quick);
        return new Plan(
            [.. result.GetValue(Contenders)!.Split(',').Select(Contestants.Find)],
            quick ? 1 : result.GetValue(Rounds),
            [.. result.GetValue(InFlight)!.Split(',').Select(load => int.Parse(load, CultureInfo.InvariantCulture))],
            [true],
            quick ? 1 : result.GetValue(Seconds),
            quick ? 1 : result.GetValue(WarmUp))
        {
            MaxWarmUpPasses = quick ? 1 : 10,
            IsSideBySide = result.GetValue(SideBySide),
        };
    }
}
