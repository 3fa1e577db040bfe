using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Idle;

/// <summary><c>idle</c>: what three nodes of each contender take while nobody asks them anything.</summary>
internal static class IdleVerb
{
    private static readonly Option<string> Contenders = Options.List(
        "--contenders", "Who takes part, in this order.", "mesh,orleans");

    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each is started and measured.", 3);
    private static readonly Option<double> Settle = Options.Seconds("--settle", "How long each runs before its first window.", 60);
    private static readonly Option<double> JitTimeout = Options.JitTimeout();
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "How long each is measured.", 20);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "One round, one second: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    internal static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var quick = result.GetValue(Quick);
        var (settle, seconds) = quick ? (1, 1) : (result.GetValue(Settle), result.GetValue(Seconds));
        ImmutableArray<IContender> contenders = [.. result.GetValue(Contenders)!.Split(',').Select(Contestants.Find)];
        var jitTimeout = TimeSpan.FromSeconds(quick ? 0 : result.GetValue(JitTimeout));
        var run = new IdleRun(contenders, quick ? 1 : result.GetValue(Rounds), settle, seconds, jitTimeout, Console.Error);
        var found = await run.RunAsync(cancellation);
        var method = $"a window of {seconds} s, from {settle} s after the start; {QuietWindows.Describe(jitTimeout)}";
        return IdleReport.Of(method, contenders, found, run.Faults);
    }

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.KnownNames));
        var command = new Command("idle", "Three nodes of each contender that nobody asks anything.")
        {
            Contenders, Rounds, Settle, JitTimeout, Seconds, Quick, Document,
        };
        command.SetAction(async (result, cancellation) =>
            Report.Write(await RunAsync(result, cancellation), result.GetValue(Document)));
        return command;
    }
}
