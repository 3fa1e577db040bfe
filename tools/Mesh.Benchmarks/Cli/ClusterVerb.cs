using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>cluster</c>: runs closed loops against three nodes of each contender, in turn.</summary>
internal static class ClusterVerb
{
    private static readonly LoopOptions Loops = new(Contestants.All, inFlight: "1,64,1024");
    private static readonly Option<bool> Inside = Options.Flag("--inside", "Only with the caller inside a node.");
    private static readonly Option<bool> Outside = Options.Flag("--outside", "Only with the caller in a process of its own.");
    private static readonly Option<int> Nodes = Options.Number("--nodes", "How many nodes each contender has.", Plan.Nodes);

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("cluster", "Three nodes of each contender, asked as fast as they answer.") { Inside, Outside, Nodes };
        Loops.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(Loops.Document)));
        return command;
    }

    private static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var outside = result.GetValue(Outside);
        var inside = result.GetValue(Inside) || (result.GetValue(Loops.SideBySide) && !outside);
        bool[] callers = inside == outside ? [true, false] : [inside];
        var plan = Loops.CreatePlan(result, callers.SelectMany(caller => Loops.GetInFlight(result).Select(load => new Cell(caller, load))));
        plan = plan with { NodeCount = result.GetValue(Nodes) };
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellationToken);
        var title = plan.Contenders.All(Contestants.TakesRecords) ? "Calls to typed services" : "Requests in a cluster";
        return ClusterReport.Of(title, plan, new Medians(run.Samples), run.Faults);
    }
}
