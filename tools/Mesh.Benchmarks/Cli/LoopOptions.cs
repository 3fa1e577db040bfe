using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Cli;

/// <summary>The options that the commands with closed loops share.</summary>
internal sealed class LoopOptions
{
    private const int MaxInFlight = 10_000;
    private const int MaxLatencyMilliseconds = 100;

    private readonly int _nodes;
    private readonly Option<string> _contenders;
    private readonly Option<string> _inFlight;
    private readonly Option<int> _runs = Options.Number("--runs", "With --side-by-side: how often all clusters are started.", 3);
    private readonly Option<int> _rounds = Options.Number("--rounds", "How often each load is measured.", 5);
    private readonly Option<double> _seconds = Options.Seconds("--seconds", "How long each load is measured.", 4);
    private readonly Option<double> _warmUp = Options.Seconds("--warm-up", "How long each load runs in each pass of the warm-up.", 2);
    private readonly Option<int> _passes = Options.Number("--passes", "The maximum number of passes of the warm-up.", 60);
    private readonly Option<DirectoryInfo?> _former = Options.Former();

    /// <param name="contenders">The default contenders.</param>
    /// <param name="inFlight">The default loads.</param>
    /// <param name="nodes">How many processes host keys.</param>
    internal LoopOptions(IEnumerable<IContender> contenders, string inFlight, int nodes = Plan.Nodes)
    {
        _nodes = nodes;
        _contenders = Options.List("--contenders", "The contenders, in this order.", Contestants.Names(contenders, ","));
        _contenders.Validators.Add(Options.All("--contenders", Contestants.IsKnown, Contestants.KnownNames));
        _inFlight = CreateLoads("--in-flight", "The numbers of requests in flight.", inFlight);
        _runs.Validators.Add(given =>
        {
            if (!given.Implicit && !given.GetValue(SideBySide))
            {
                given.AddError("--runs needs --side-by-side. Without that option, each of the --rounds starts new processes.");
            }
        });
    }

    internal Option<bool> SideBySide { get; } =
        Options.Flag("--side-by-side", "All clusters stay up, and get each load in turn. By default, the caller is inside. For many short rounds.");

    internal Option<bool> Quick { get; } = Options.Flag("--quick", "One round, one second for each load: does it run?");

    internal Option<FileInfo?> Document { get; } = Options.Document();

    /// <summary>Creates an option for numbers of requests in flight.</summary>
    internal static Option<string> CreateLoads(string name, string description, string loads)
    {
        var option = Options.List(name, description, loads);
        option.Validators.Add(Options.All(
            name, text => int.TryParse(text, out var number) && number is >= 1 and <= MaxInFlight, $"whole numbers from 1 to {MaxInFlight:N0}"));
        return option;
    }

    /// <summary>Creates the option for the distances to the database.</summary>
    internal static Option<string> CreateLatencies(string latencies)
    {
        var option = Options.List("--latency", "The milliseconds added to each answer of PostgreSQL.", latencies);
        option.Validators.Add(Options.All(
            "--latency",
            text => int.TryParse(text, out var number) && number is >= 0 and <= MaxLatencyMilliseconds,
            $"whole numbers from 0 to {MaxLatencyMilliseconds}"));
        return option;
    }

    /// <summary>Parses a validated list of numbers, which may be empty.</summary>
    internal static int[] ParseNumbers(string? list) =>
        [.. (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Select(number => int.Parse(number, CultureInfo.InvariantCulture))];

    internal void AddTo(Command command)
    {
        Option[] options = [_contenders, _inFlight, SideBySide, _runs, _rounds, _seconds, _warmUp, _passes, _former, Quick, Document];
        foreach (var option in options)
        {
            command.Add(option);
        }
    }

    /// <summary>Returns the contenders that the command line names. A validator runs before default values are added.</summary>
    internal IEnumerable<string> GetExplicitContenders(CommandResult result) =>
        result.GetResult(_contenders)?.Tokens.SelectMany(token => token.Value.Split(',')) ?? [];

    internal int[] GetInFlight(ParseResult result) => ParseNumbers(result.GetValue(_inFlight));

    internal Plan CreatePlan(ParseResult result, IEnumerable<Cell> cells)
    {
        var contenders = Contestants.FindAll(result.GetValue(_contenders)!, result.GetValue(_former));
        var plan = new Plan(contenders, [.. cells], result.GetValue(_rounds), result.GetValue(_seconds), result.GetValue(_warmUp))
        {
            NodeCount = _nodes,
            MaxWarmUpPasses = result.GetValue(_passes),
        };
        if (result.GetValue(SideBySide))
        {
            plan = plan with { Interleaving = Interleaving.SideBySide, Runs = result.GetValue(_runs), Rounds = result.GetValue(_rounds) };
        }

        return result.GetValue(Quick) ? plan with { Runs = 1, Rounds = 1, Seconds = 1, WarmUpSeconds = 1, MaxWarmUpPasses = 1 } : plan;
    }
}
