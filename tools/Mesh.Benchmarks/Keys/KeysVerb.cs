using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Keys;

/// <summary><c>keys</c>: how much memory a key takes while it has an actor.</summary>
internal static class KeysVerb
{
    private static readonly Option<string> Contenders = Options.List(
        "--contenders", "Who takes part, in this order.", "mesh-keyed,mesh-typed-state,orleans,orleans-typed-state,proto,akka-sharding");

    private static readonly Option<int> Keys = Options.Number("--keys", "How many keys.", 300_000);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "A thousand keys: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    internal static async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var keys = result.GetValue(Quick) ? 1_000 : result.GetValue(Keys);
        ImmutableArray<IContender> contenders = [.. result.GetValue(Contenders)!.Split(',').Select(Contestants.Find)];
        var run = new KeysRun(contenders, keys, Console.Error);
        var found = await run.RunAsync(cancellation);
        return KeysReport.Of(keys, contenders, found, run.Faults);
    }

    private static Command Create()
    {
        Contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.KnownNames));
        var command = new Command("keys", "The memory that an active key takes, with an actor each.") { Contenders, Keys, Quick, Document };
        command.SetAction(async (result, cancellation) =>
            Report.Write(await RunAsync(result, cancellation), result.GetValue(Document)));
        return command;
    }
}
