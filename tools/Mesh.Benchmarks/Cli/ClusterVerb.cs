using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>cluster</c>: runs closed loops against three nodes of each contender, in turn.</summary>
internal static class ClusterVerb
{
    /// <summary>What <see cref="IsLoad"/> accepts.</summary>
    internal const string Loads = "whole numbers from 1 to 10,000";

    private static readonly Option<string> Contenders = Options.List(
        "--contenders", "Who takes part, in this order.", Contestants.Names(","));

    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each is started and measured.", 5);
    private static readonly Option<string> InFlight = Options.List("--in-flight", "The loads.", "1,64,1024");
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "How long each load is measured.", 4);
    private static readonly Option<double> WarmUp = Options.Seconds("--warm-up", "How long each load runs before.", 2);
    private static readonly Option<bool> Inside = Options.Flag("--inside", "Only with the caller inside a node.");
    private static readonly Option<bool> Outside = Options.Flag("--outside", "Only with the caller in a process of its own.");
    private static readonly Option<bool> Quick = Options.Flag("--quick", "One round, one second for each load: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();
    private static readonly Option<bool> SideBySide = Options.SideBySide();

    private static readonly Option<DirectoryInfo?> Former = new("--former")
    {
        Description = "The folder of another build of this program: each contender runs in that one, too.",
        HelpName = "FOLDER",
    };

    internal static Command Command { get; } = Create();

    internal static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var plan = PlanOf(result);
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellation);
        var medians = new Medians(run.Samples);
        return ClusterReport.Of("Three nodes, closed loop", plan, medians, [.. Goals.Judge(medians)], run.Faults);
    }

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.Names(", ")));
        InFlight.Validators.Add(Options.All("--in-flight", IsLoad, Loads));
        Former.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<DirectoryInfo>() is var folder && !File.Exists(Path.Combine(folder.FullName, LocalProgram.File)))
            {
                given.AddError($"--former is {folder}; a folder with {LocalProgram.File} is wanted.");
            }
        });
        var command = new Command("cluster", "Three nodes of each contender, asked as fast as they answer.")
        {
            Contenders, Rounds, InFlight, Seconds, WarmUp, Inside, Outside, SideBySide, Former, Quick, Document,
        };
        command.SetAction(async (result, cancellation) =>
            Report.Write(await RunAsync(result, cancellation), result.GetValue(Document)));
        return command;
    }

    /// <summary>Whether a text is a number of requests in flight.</summary>
    internal static bool IsLoad(string text) => int.TryParse(text, out var number) && number is >= 1 and <= 10_000;

    private static Plan PlanOf(ParseResult result)
    {
        var quick = result.GetValue(Quick);
        var (inside, outside) = (result.GetValue(Inside), result.GetValue(Outside));
        var (isSideBySide, former) = (result.GetValue(SideBySide), result.GetValue(Former));
        var present = result.GetValue(Contenders)!.Split(',').Select(Contestants.Find);
        return new Plan(
            [.. present.SelectMany<IContender, IContender>(one => former is null ? [one] : [one, new FormerBuild(one, former)])],
            quick ? 1 : result.GetValue(Rounds),
            [.. result.GetValue(InFlight)!.Split(',').Select(int.Parse)],
            isSideBySide ? [true] : inside == outside ? [true, false] : [inside],
            quick ? 1 : result.GetValue(Seconds),
            quick ? 1 : result.GetValue(WarmUp))
        {
            MaxWarmUpPasses = quick ? 1 : 10,
            IsSideBySide = isSideBySide,
        };
    }
}
