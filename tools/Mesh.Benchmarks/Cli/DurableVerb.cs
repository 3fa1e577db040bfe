using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>durable</c>: requests that are answered when what they changed is in PostgreSQL.</summary>
internal static class DurableVerb
{
    private static readonly LoopOptions Loops = new([MeshContender.Stored, OrleansContender.Stored], inFlight: "1,8,16,64,1024");
    private static readonly Option<string> Latency = LoopOptions.CreateLatencies("0,1,2");
    private static readonly Option<string> Cold = LoopOptions.CreateLoads("--cold", "The numbers of requests in flight to new keys.", "");
    private static readonly Option<int> Keys = Options.Number("--keys", "How many keys the memory of a key is measured with; 0 for none.", 50_000, least: 0);
    private static readonly Option<int> Nodes = Options.Number("--nodes", "How many nodes each contender has in the closed loops.", Plan.Nodes);

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("durable", "Nodes of each contender that keep state in PostgreSQL, asked as fast as they answer.")
        {
            Latency, Cold, Keys, Nodes,
        };
        Loops.AddTo(command);
        command.Validators.Add(given =>
        {
            if (given.GetResult(Cold) is { Implicit: false }
                && Loops.GetExplicitContenders(given).Except([MeshContender.Stored.Name, OrleansContender.Stored.Name]).FirstOrDefault() is { } other)
            {
                given.AddError($"--cold cannot be used with {other}, which needs existing keys. Measure that contender separately.");
            }
        });
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Loops.Document)));
        return command;
    }

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        Cell[] loads =
        [
            .. Loops.GetInFlight(result).Select(inFlight => new Cell(Inside: true, inFlight)),
            .. LoopOptions.ParseNumbers(result.GetValue(Cold)).Select(inFlight => new Cell(Inside: true, inFlight) { IsCold = true }),
        ];
        var latencies = LoopOptions.ParseNumbers(result.GetValue(Latency));
        var plan = Loops.CreatePlan(result, latencies.SelectMany(latency => loads.Select(load => load with { LatencyMilliseconds = latency })));
        plan = plan with { NodeCount = result.GetValue(Nodes) };
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellationToken);

        var keys = result.GetValue(Loops.Quick) ? Math.Min(1_000, result.GetValue(Keys)) : result.GetValue(Keys);
        var memory = new KeysRun(keys == 0 ? [] : Contestants.WithStoredKeys, keys, Console.Error);
        var footprints = await memory.RunAsync(cancellationToken);
        return DurableReport.Of(plan, new Medians(run.Samples), keys, footprints, [.. run.Faults, .. memory.Faults]);
    }
}
