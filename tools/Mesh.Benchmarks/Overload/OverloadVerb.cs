using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Overload;

/// <summary><c>overload</c>: overloads a stored key, and starves the thread pool of a node, in Mesh and in Orleans.</summary>
internal static class OverloadVerb
{
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each contender is measured.", 3);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "Checks only that the benchmark runs.");
    private static readonly Option<bool> StarvedOnly = Options.Flag("--starved-only", "Measures only the starved node.");
    private static readonly Option<bool> MeshOnly = Options.Flag("--mesh-only", "Measures only Mesh.");
    private static readonly Option<FileInfo?> Document = Options.Document();

    private static readonly Option<FileInfo?> Plot = new("--plot")
    { Description = "An SVG file for a plot of the replies over time.", HelpName = "FILE" };

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("overload", "Replies over time with an overloaded key, and with a starved node.")
        {
            Rounds, Quick, StarvedOnly, MeshOnly, Document, Plot, OverloadCallersVerb.Command,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Plot) is not null && (result.GetValue(StarvedOnly) || result.GetValue(MeshOnly)))
            {
                result.AddError("--plot needs both situations and both contenders. Leave out --starved-only and --mesh-only.");
            }
        });
        command.SetAction(async (result, cancellationToken) =>
        {
            OverloadPlan plan = result.GetValue(Quick) ? new(Rounds: 1, StepSeconds: 0.2) : new(result.GetValue(Rounds), StepSeconds: 5);
            plan = plan with { IsStarvedOnly = result.GetValue(StarvedOnly), IsMeshOnly = result.GetValue(MeshOnly) };
            var run = new OverloadRun(plan, Console.Error);
            await run.RunAsync(cancellationToken);
            var exitCode = Report.Write(OverloadReport.Create(plan, run.Samples, run.Faults), result.GetValue(Document));
            if (result.GetValue(Plot) is { } plot && run.Samples.Count > 0)
            {
                await File.WriteAllLinesAsync(plot.FullName, OverloadPlot.Create(plan, run.Samples), cancellationToken);
            }

            return exitCode;
        });
        return command;
    }
}
