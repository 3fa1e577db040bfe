using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Contenders.Outbox;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Cli;

/// <summary>Runs closed loops with PostgreSQL at several distances, for a fixed number of nodes and keys.</summary>
internal sealed class DatabaseVerb
{
    private readonly Option<string> _latency = LoopOptions.CreateLatencies("0,2");
    private readonly LoopOptions _loops;
    private readonly Scenario _scenario;

    private DatabaseVerb(string name, string description, Scenario scenario)
    {
        _scenario = scenario;
        _loops = new(scenario.Contenders, scenario.InFlight, scenario.Nodes);
        Command = new Command(name, description) { _latency };
        _loops.AddTo(Command);
        Command.SetAction(async (result, cancellationToken) =>
            Report.Write(await RunAsync(result, cancellationToken), result.GetValue(_loops.Document)));
    }

    /// <summary><c>busy-key</c>: all calls change the same key.</summary>
    internal static DatabaseVerb BusyKey { get; } = new(
        "busy-key",
        "Calls that all change one key in PostgreSQL, beside an Orleans grain.",
        new("One busy key", [MeshContender.Replica, OrleansContender.Stored], "1,8,64,256", Plan.Nodes, KeyCount: 1)
        {
            Note = "- key: owned by another node than the caller's",
        });

    /// <summary><c>large-state</c>: reads of a large state, for a comparison with another build.</summary>
    internal static DatabaseVerb LargeState { get; } = new(
        "large-state",
        "Reads of keys with a state of 16 KB in PostgreSQL. Use --former to compare two builds.",
        new("Reads of a large state", [MeshContender.LargeReads], "1,64", Plan.Nodes, OrderHistory.KeyCount)
        {
            Note = "- request: returns one record of a state of 16 KB",
        });

    /// <summary><c>busy-mailbox</c>: all messages go to the same key.</summary>
    internal static DatabaseVerb BusyMailbox { get; } = new(
        "busy-mailbox",
        "Messages from many keys to one key in PostgreSQL, until their handler has run.",
        new("Messages to one key", [MeshContender.Mailbox], "64,1024", Nodes: 1, KeyCount: 2_000)
        {
            Note = "- request: calls one of the keys, which sends a message to the one receiver; ends when the handler has run",
        });

    /// <summary><c>outbox</c>: a row of the application and a message are stored in one transaction.</summary>
    internal static DatabaseVerb Outbox { get; } = new(
        "outbox",
        "A row and a message in one transaction, until the handler has run, beside Wolverine.",
        new("A row and a message", [MeshContender.Outbox, MeshContender.OutboxJobs, WolverineContender.Outbox], "1,8,64", Nodes: 1, KeyCount: 1_000)
        {
            Note = "- request: saves a row and a message with a pooled DbContext; ends when the handler has run",
        });

    /// <summary><c>outbox-rows</c>: the same, and each handler stores a row too.</summary>
    internal static DatabaseVerb OutboxRows { get; } = new(
        "outbox-rows",
        "A row and a message in one transaction, until the handler has stored a row, beside Wolverine.",
        new(
            "A handler that stores a row", [MeshContender.OutboxRows, WolverineContender.Rows, MeshContender.OutboxState, WolverineContender.State],
            "1,8,64", Nodes: 1, KeyCount: 1_000)
        {
            Note = "- request: saves a row and a message with a pooled DbContext; ends after the handler's commit, or for the `state` contenders before it",
        });

    /// <summary><c>outbox-replicas</c>: both comparisons on three nodes, with default settings.</summary>
    internal static DatabaseVerb OutboxReplicas { get; } = new(
        "outbox-replicas",
        "A row and a message or a job on three nodes, beside Wolverine, with default settings on both sides.",
        new(
            "A row and a message on three nodes",
            [
                MeshContender.DefaultOutbox, MeshContender.DefaultOutboxJobs, WolverineContender.DefaultOutbox, MeshContender.DefaultOutboxState,
                WolverineContender.DefaultState,
            ],
            "1,64",
            Plan.Nodes,
            KeyCount: 1_000)
        {
            Note = "- request: the first node saves a row and a message with a pooled DbContext; ends when the handler has run on any node",
        });

    /// <summary><c>tables</c>: a method writes a row of the application in its key's commit.</summary>
    internal static DatabaseVerb Tables { get; } = new(
        "tables",
        "Calls that change their state in PostgreSQL, with and without a row in the same commit, beside plain EF Core.",
        new(
            "A row in a key's commit", [MeshContender.Tables, PlainEfContender.Blind, PlainEfContender.ReadFirst, MeshContender.Replica],
            "1,64", Nodes: 1, KeyCount: 1_000)
        {
            Note = "- request: calls a random key, and ends after its commit",
        });

    /// <summary><c>short-workflows</c>: workflows of three steps, for a comparison with another build.</summary>
    internal static DatabaseVerb ShortWorkflows { get; } = new(
        "short-workflows",
        "Workflows of three steps in PostgreSQL. Use --former to compare two builds.",
        new("Workflows of three steps", [MeshContender.Workflows], "1,64", Nodes: 1, KeyCount: 100)
        {
            Note = "- request: starts an instance under a new key, and ends with its result",
        });

    internal Command Command { get; }

    private async Task<Findings> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var cells =
            from latency in LoopOptions.ParseNumbers(result.GetValue(_latency))
            from inFlight in _loops.GetInFlight(result)
            select new Cell(Inside: true, inFlight) { LatencyMilliseconds = latency };
        var plan = _loops.CreatePlan(result, cells) with { KeyCount = _scenario.KeyCount };
        var run = new ClusterRun(plan, Console.Error);
        await run.RunAsync(cancellationToken);
        return ClusterReport.Of(_scenario.Title, plan, new Medians(run.Samples), run.Faults, DurableReport.DatabaseLine, _scenario.Note);
    }

    private sealed record Scenario(string Title, ImmutableArray<IContender> Contenders, string InFlight, int Nodes, int KeyCount)
    {
        /// <summary>A further item for the list that describes the setup.</summary>
        public required string Note { get; init; }
    }
}
