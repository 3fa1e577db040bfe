using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Akka;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Floods;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>routes</c>: a route beside Akka.Cluster.Sharding, in memory, with PostgreSQL, in a flood, and after a kill.</summary>
internal static class RoutesVerb
{
    private const int KeyCount = 1_000;

    private static readonly string[] PartNames = ["memory", "stored", "flood", "kill"];

    private static readonly Option<string> Parts = Options.List("--parts", "What to measure, in this order.", string.Join(',', PartNames));
    private static readonly Option<int> Runs = Options.Number("--runs", "How often the clusters of the closed loops are started.", 1);
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each load, flood and kill is measured.", 3);
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "How long each load is measured.", 2);
    private static readonly Option<int> Passes = Options.Number("--passes", "The maximum number of passes of the warm-up.", 7);
    private static readonly Option<int> Messages = Options.Number("--messages", "The number of messages in a flood.", 10_000);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "One short round, without Sharding's default timers: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        Parts.Validators.Add(Options.All("--parts", PartNames.Contains, string.Join(", ", PartNames)));
        var command = new Command("routes", "Ask through a route, beside Akka.Cluster.Sharding with default and with tuned settings.")
        {
            Parts, Runs, Rounds, Seconds, Passes, Messages, Quick, Document,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var parts = new List<Findings>();
            foreach (var part in result.GetValue(Parts)!.Split(','))
            {
                parts.Add(await (part switch
                {
                    "flood" => FloodAsync(result, cancellationToken),
                    "kill" => KillAsync(result, cancellationToken),
                    _ => LoopAsync(result, part == "stored", cancellationToken),
                }));
            }

            return Report.Write(new([.. parts.SelectMany(part => part.Lines)], parts.All(part => part.IsWhole)), result.GetValue(Document));
        });
        return command;
    }

    private static async Task<Findings> LoopAsync(ParseResult result, bool isStored, CancellationToken cancellationToken)
    {
        var single = new Cell(Inside: true, InFlight: 1) { LatencyMilliseconds = isStored ? 0 : null };
        var contenders = isStored ? Contestants.StoredRoutes : Contestants.RoutesInMemory;
        var plan = new Plan(contenders, [single, single with { InFlight = 64 }], result.GetValue(Runs), result.GetValue(Seconds), WarmUpSeconds: 2)
        {
            Interleaving = Interleaving.SideBySide,
            KeyCount = KeyCount,
            Rounds = result.GetValue(Rounds),
            MaxWarmUpPasses = result.GetValue(Passes),
        };
        if (result.GetValue(Quick))
        {
            plan = plan with { Runs = 1, Rounds = 1, Seconds = 1, WarmUpSeconds = 1, MaxWarmUpPasses = 1 };
        }

        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellationToken);

        // Ranges are formed over runs. A single run would have none, so its rounds take their place.
        var medians = new Medians(plan.Runs == 1 ? [.. run.Samples.Select(sample => sample with { Run = sample.Round })] : run.Samples);
        string[] notes = plan.Runs == 1 ? ["- ranges and medians: over the rounds, because there is only one run"] : [];
        return isStored
            ? ClusterReport.Of("Routes with state in PostgreSQL", plan, medians, run.Faults, [.. notes, DurableReport.DatabaseLine])
            : ClusterReport.Of("Routes with state in memory", plan, medians, run.Faults, notes);
    }

    private static Task<Findings> FloodAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var run = result.GetValue(Quick)
            ? new FloodRun(messages: 2_000, warmUps: 0, rounds: 1, Console.Error)
            : new(result.GetValue(Messages), warmUps: 3, result.GetValue(Rounds), Console.Error);
        return run.RunAsync(cancellationToken);
    }

    private static async Task<Findings> KillAsync(ParseResult result, CancellationToken cancellationToken)
    {
        ImmutableArray<FailoverCase> cases =
        [
            new(MeshContender.StoredRoute, Tuning.Default, NodeFault.Kill),
            new(ShardedOrdersContender.StoredTuned, Tuning.Fast, NodeFault.Kill),
            new(ShardedOrdersContender.Stored, Tuning.Default, NodeFault.Kill),
        ];
        var run = result.GetValue(Quick) ? new WaitsRun(cases[..^1], rounds: 1, Console.Error) : new(cases, result.GetValue(Rounds), Console.Error);
        await run.RunAsync(cancellationToken);
        return WaitsReport.Create(run.Samples, run.Faults);
    }
}
