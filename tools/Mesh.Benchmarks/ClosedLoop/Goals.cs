namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>
/// The goals of Mesh in a run of <c>cluster</c>: medians of the rounds' ratios, and for memory ratios of medians. Pure.
/// </summary>
internal static class Goals
{
    private const string Handlers = "mesh";
    private const string Keyed = "mesh-keyed";
    private const string Asking = "mesh-ask";
    private const string Typed = "mesh-typed";
    private const string TypedState = "mesh-typed-state";
    private const string UnderTls = "mesh-tls";
    private const string Observed = "mesh-observed";
    private const string Gateway = "mesh-gateway";
    private const string ObservedGateway = "mesh-gateway-observed";
    private const string Stored = "mesh-stored";
    private const string StoredReads = "mesh-stored-reads";
    private const string MemoryReads = "mesh-memory-reads";
    private const string StoredOrleans = "orleans-stored";
    private const string Postgres = "postgres";
    private const string Orleans = "orleans";
    private const string TypedOrleans = "orleans-typed";
    private const string TypedStateOfOrleans = "orleans-typed-state";
    private const string Router = "akka-router";
    private const string Sockets = "sockets-blocking";
    private const string BestPeer = "the best peer";

    private static readonly Cell One = new(Inside: true, 1);
    private static readonly Cell Some = new(Inside: true, 64);
    private static readonly Cell Many = new(Inside: true, 1_024);
    private static readonly Cell SomeOutside = new(Inside: false, 64);
    private static readonly Cell ManyOutside = new(Inside: false, 1_024);

    /// <summary>Judges every goal, except those whose contenders or loads are missing.</summary>
    internal static IEnumerable<Goal> Judge(Medians medians) =>
    [
        Rate(medians, Handlers, Orleans, Many, 6),
        Rate(medians, Handlers, Router, Many, 12),
        Rate(medians, Keyed, Orleans, Many, 2.5),
        RateToBest(medians, Handlers, Some, 4),
        RateToBest(medians, Keyed, Some, 2.2),
        MedianToBest(medians, Handlers, One, 0.45),
        MedianToBest(medians, Keyed, One, 0.45),
        Goal.NoMore($"{Handlers}: p99, {One}", 200, Of(medians, Handlers, One, figures => figures.P99), "µs"),
        Rate(medians, Handlers, Sockets, One, 0.7),
        Rate(medians, Handlers, Sockets, Some, 0.7),
        Rate(medians, Handlers, Sockets, Many, 0.5),
        LeastToBest(medians, Handlers, Some, "p99", figures => figures.P99, 0.2),
        LeastToBest(medians, Keyed, Some, "p99", figures => figures.P99, 0.2),
        RateToBest(medians, Handlers, ManyOutside, 5),
        Goal.AtMost(
            $"{Handlers}: CPU seconds, {Many}",
            0.15,
            medians.Ratio(Handlers, Orleans, Many, figures => figures.ProcessorSeconds),
            Orleans),
        Goal.NoMore(
            $"{Handlers}: allocated per request, {Many}",
            150,
            Of(medians, Handlers, Many, figures => figures.AllocatedBytes),
            "B"),
        Memory(medians, Handlers),
        Memory(medians, Keyed),
        Rate(medians, Asking, Router, Many, 2),
        Rate(medians, Typed, TypedOrleans, Some, 3),
        Rate(medians, Typed, TypedOrleans, Many, 3),
        Median(medians, Typed, TypedOrleans, One, 0.5),
        Rate(medians, TypedState, TypedStateOfOrleans, Some, 2.5),
        Rate(medians, TypedState, TypedStateOfOrleans, Many, 2.5),
        Median(medians, TypedState, TypedStateOfOrleans, One, 0.5),
    ];

    /// <summary>The permitted cost of TLS between nodes.</summary>
    internal static IEnumerable<Goal> JudgeTls(Medians medians) =>
        [Rate(medians, UnderTls, Handlers, Many, 0.7), Rate(medians, UnderTls, Handlers, Some, 0.7)];

    /// <summary>The permitted cost of metrics and traces.</summary>
    internal static IEnumerable<Goal> JudgeTelemetry(Medians medians) =>
        [Rate(medians, Observed, Handlers, Many, 0.97), Rate(medians, Observed, Handlers, Some, 0.97)];

    /// <summary>The same for callers over HTTP.</summary>
    internal static IEnumerable<Goal> JudgeGatewayTelemetry(Medians medians) => [Rate(medians, ObservedGateway, Gateway, SomeOutside, 0.95)];

    /// <summary>The goals of a run of <c>durable</c>.</summary>
    internal static IEnumerable<Goal> JudgeDurable(Medians medians) =>
    [
        Rate(medians, Stored, StoredOrleans, Some, 4),
        Rate(medians, Stored, StoredOrleans, Many, 4),
        Median(medians, Stored, Postgres, One, 1.3),
        Rate(medians, StoredReads, MemoryReads, Some, 0.8),
        Rate(medians, StoredReads, MemoryReads, Many, 0.8),
    ];

    private static Goal Rate(Medians medians, string contender, string other, Cell cell, double bound) => Goal.AtLeast(
        $"{contender}: requests/s, {cell}",
        bound,
        medians.Ratio(contender, other, cell, PerSecond),
        other);

    private static Goal Median(Medians medians, string contender, string other, Cell cell, double bound) => Goal.AtMost(
        $"{contender}: p50, {cell}",
        bound,
        medians.Ratio(contender, other, cell, figures => figures.P50),
        other);

    private static Goal RateToBest(Medians medians, string contender, Cell cell, double bound) => Goal.AtLeast(
        $"{contender}: requests/s, {cell}",
        bound,
        medians.RatiosToPeers(contender, cell, PerSecond).Min(),
        BestPeer);

    private static Goal LeastToBest(
        Medians medians, string contender, Cell cell, string what, Func<LoopFigures, double> figure, double bound) =>
        Goal.AtMost(
            $"{contender}: {what}, {cell}",
            bound,
            medians.RatiosToPeers(contender, cell, figure).Max(),
            BestPeer);

    /// <summary>
    /// Compares p50 over all rounds: in a round in which the caller's own node happens to host most keys of a contender, half of its requests
    /// never leave that node.
    /// </summary>
    private static Goal MedianToBest(Medians medians, string contender, Cell cell, double bound) => Goal.AtMost(
        $"{contender}: p50, {cell}",
        bound,
        Ratio(
            Of(medians, contender, cell, figures => figures.P50),
            medians.PeersOf(contender).Select(peer => Of(medians, peer, cell, figures => figures.P50)).Min()),
        BestPeer);

    /// <summary>
    /// Compares memory over all loads, because a node needs what it needs at its worst. Actors per key are compared only with
    /// peers that have them, too.
    /// </summary>
    private static Goal Memory(Medians medians, string contender)
    {
        var hasActors = contender == Keyed;
        var peers = medians.PeersOf(contender)
            .Where(peer => !(hasActors && peer == Router))
            .Select(peer => Peak(medians, peer))
            .Min();
        return Goal.AtMost(
            $"{contender}: peak memory of a node, all loads",
            1,
            Ratio(Peak(medians, contender), peers),
            hasActors ? "the best peer with an actor per key" : BestPeer);
    }

    private static double? Peak(Medians medians, string contender) =>
        medians.Cells.Select(cell => Of(medians, contender, cell, figures => figures.PeakMegabytes)).Max();

    private static double PerSecond(LoopFigures figures) => figures.PerSecond;

    private static double? Of(Medians medians, string contender, Cell cell, Func<LoopFigures, double> figure) =>
        medians.Of(contender, cell, figure)?.Median;

    private static double? Ratio(double? one, double? other) => other > 0 ? one / other : null;
}
