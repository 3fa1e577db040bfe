using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary>Measures the cost of a feature by running the same closed loops without and with it, in turn.</summary>
internal sealed class PairVerb
{
    private readonly Option<int> _rounds;
    private readonly Option<double> _seconds;
    private readonly Option<double> _warmUp;
    private readonly Option<bool> _quick = Options.Flag("--quick", "One round, one second for each load: does it run?");
    private readonly Option<FileInfo?> _document = Options.Document();
    private readonly ImmutableArray<IContender> _contenders;
    private readonly string _title;
    private readonly Option<int>? _switches;
    private readonly ImmutableArray<Cell> _cells;

    private PairVerb(
        string name,
        string description,
        string title,
        ImmutableArray<IContender> contenders,
        int rounds = 7,
        double seconds = 4,
        double warmUp = 2,
        int switches = 0,
        params ReadOnlySpan<Cell> cells)
    {
        _rounds = Options.Number("--rounds", "How often each is started and measured.", rounds);
        _seconds = Options.Seconds("--seconds", "How long each load is measured.", seconds);
        _warmUp = Options.Seconds("--warm-up", "How long each load runs before.", warmUp);
        (_title, _contenders) = (title, contenders);
        _cells = cells.IsEmpty ? [new(Inside: true, 64), new(Inside: true, 1_024)] : [.. cells];
        Command = new Command(name, description) { _rounds, _seconds, _warmUp, _quick, _document };
        if (switches > 0)
        {
            _switches = Options.Number("--switches", "How often telemetry is switched off and on after each start.", switches);
            Command.Add(_switches);
        }

        Command.SetAction(async (result, cancellation) => Report.Write(await RunAsync(result, cancellation), result.GetValue(_document)));
    }

    /// <summary><c>tls</c>: measures the cost of TLS between nodes.</summary>
    internal static PairVerb Tls { get; } = new(
        "tls",
        "Three nodes without and with TLS between them, asked as fast as they answer.",
        "Three nodes, without and with TLS between them",
        Contestants.UnderTls);

    /// <summary><c>telemetry</c>: measures the cost of metrics and traces.</summary>
    internal static PairVerb Telemetry { get; } = new(
        "telemetry",
        "Three nodes without and with metrics and traces, asked as fast as they answer.",
        "Three nodes, without and with metrics and traces",
        Contestants.WithTelemetry,
        rounds: 3,
        switches: 20,
        warmUp: 20); // code that only one request in a hundred runs is recompiled for a while

    /// <summary><c>gateway-telemetry</c>: measures the same for callers over HTTP.</summary>
    internal static PairVerb GatewayTelemetry { get; } = new(
        "gateway-telemetry",
        "Three nodes without and with metrics and traces, asked over HTTP as fast as they answer.",
        "Three nodes over HTTP, without and with metrics and traces",
        Contestants.GatewayWithTelemetry,
        rounds: 3,
        switches: 20,
        warmUp: 60, // a node has more code than the runtime alone, and compiles it for a minute
        cells: new Cell(Inside: false, 64));

    internal Command Command { get; }

    private async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        var quick = result.GetValue(_quick);
        var plan = new Plan(
            _contenders,
            _cells,
            quick ? 1 : result.GetValue(_rounds),
            quick ? 1 : result.GetValue(_seconds),
            quick ? 1 : result.GetValue(_warmUp))
        {
            Interleaving = _switches is null ? Interleaving.Restarts : Interleaving.TelemetrySwitch,
            Rounds = quick || _switches is null ? 1 : result.GetValue(_switches),
            MaxWarmUpPasses = quick ? 1 : 3,
        };
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellation);
        return ClusterReport.Of(_title, plan, new Medians(run.Samples), run.Faults);
    }
}
