using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders.Akka;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Contenders.Outbox;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Contenders.Proto;
using Mesh.Benchmarks.Contenders.Sockets;
using Mesh.Benchmarks.Jobs;

namespace Mesh.Benchmarks.Contenders;

/// <summary>The contenders, in the order of the tables.</summary>
internal static class Contestants
{
    private static readonly string[] Others = ["mesh", "sockets", "postgres", "ef-core"];

    /// <summary>Contenders that do the same work, or that differ in one feature.</summary>
    private static readonly (string Contender, string Other)[] Pairs =
    [
        ("mesh", "akka-router"),
        ("mesh-keyed", "orleans"),
        ("mesh-typed", "orleans-typed"),
        ("mesh-typed-state", "orleans-typed-state"),
        ("mesh-filtered", "mesh-typed"),
        ("mesh-stored", "orleans-stored"),
        ("mesh-stored", "postgres"),
        ("mesh-stored-reads", "mesh-memory-reads"),
        ("mesh-stored-reads", "mesh-unconfirmed-reads"),
        ("mesh-replica", "mesh-stored"),
        ("mesh-replica", "orleans-stored"),
        ("mesh-replica-reads", "postgres-select"),
        ("mesh-replica-reads", "mesh-stored-reads"),
        ("mesh-stale-reads", "orleans-reads"),
        ("mesh-outbox", "wolverine"),
        ("mesh-outbox-jobs", "wolverine"),
        ("mesh-outbox-default", "wolverine-default"),
        ("mesh-outbox-jobs-default", "wolverine-default"),
        ("mesh-outbox-state-default", "wolverine-state-default"),
        ("mesh-outbox-state", "wolverine-state"),
        ("mesh-outbox-rows", "wolverine-rows"),
        ("mesh-outbox-rows", "wolverine-rows-lightweight"),
        ("mesh-tables", "ef-core"),
        ("mesh-tables", "ef-core-read-first"),
        ("mesh-tables", "mesh-replica"),
        ("mesh-route", "akka-entities"),
        ("mesh-route", "akka-entities-tuned"),
        ("mesh-route-stored", "akka-journal"),
        ("mesh-route-stored", "akka-journal-tuned"),
        ("mesh-route-journal", "akka-journal-tuned"),
        ("mesh-tls", "mesh"),
        ("mesh-observed", "mesh"),
        ("mesh-gateway-observed", "mesh-gateway"),
    ];

    /// <summary>Services that take bytes.</summary>
    private static readonly ImmutableArray<IContender> Bytes =
    [
        MeshContender.Handlers,
        MeshContender.Keyed,
        MeshContender.KeyedIdempotent,
        MeshContender.Asking,
        OrleansContender.Echo,
        new ProtoContender(),
        new AkkaRouterContender(),
        new AkkaShardingContender(),
        new SocketsContender(),
        new BlockingContender(),
    ];

    /// <summary>Services that take records, each of Mesh before the grain that does the same.</summary>
    private static readonly ImmutableArray<IContender> Typed =
        [MeshContender.Typed, OrleansContender.Typed, MeshContender.TypedState, OrleansContender.TypedState];

    /// <summary>The contenders that are measured in closed loops.</summary>
    internal static ImmutableArray<IContender> All { get; } = [.. Bytes, .. Typed];

    /// <summary>The contenders with nodes that can take over from a lost one.</summary>
    internal static ImmutableArray<IContender> InFailover { get; } =
    [
        MeshContender.Handlers,
        MeshContender.KeyedIdempotent,
        MeshContender.KeyedPreferred,
        .. Bytes.Where(contender => IsPeer(contender.Name)),
    ];

    /// <summary>Services with state in PostgreSQL, and what they are compared with.</summary>
    internal static ImmutableArray<IContender> Stored { get; } =
    [
        MeshContender.Stored,
        OrleansContender.Stored,
        SqlContender.Update,
        MeshContender.StoredReads,
        MeshContender.UnconfirmedReads,
        MeshContender.MemoryReads,
        MeshContender.Replica,
        MeshContender.ReplicaReads,
        SqlContender.Select,
        MeshContender.StaleReads,
        OrleansContender.StoredReads,
        MeshContender.LargeReads,
        MeshContender.Mailbox,
        MeshContender.Outbox,
        WolverineContender.Outbox,
        MeshContender.OutboxJobs,
        MeshContender.OutboxState,
        MeshContender.DefaultOutbox,
        MeshContender.DefaultOutboxJobs,
        MeshContender.DefaultOutboxState,
        WolverineContender.DefaultOutbox,
        WolverineContender.State,
        WolverineContender.DefaultState,
        MeshContender.OutboxRows,
        WolverineContender.Rows,
        WolverineContender.LightweightRows,
        MeshContender.Tables,
        PlainEfContender.Blind,
        PlainEfContender.ReadFirst,
    ];

    /// <summary>Those with an actor for each key that holds its state.</summary>
    internal static ImmutableArray<IContender> WithStoredKeys { get; } = [MeshContender.Stored, OrleansContender.Stored, MeshContender.TypedState];

    /// <summary>The same cluster without and with TLS between its nodes.</summary>
    internal static ImmutableArray<IContender> UnderTls { get; } = [MeshContender.Handlers, MeshContender.HandlersUnderTls];

    /// <summary>The same cluster without and with metrics and traces.</summary>
    internal static ImmutableArray<IContender> WithTelemetry { get; } = [MeshContender.Handlers, MeshContender.HandlersObserved];

    /// <summary>The same over HTTP.</summary>
    internal static ImmutableArray<IContender> GatewayWithTelemetry { get; } = [GatewayContender.Alone, GatewayContender.Observed];

    /// <summary>Keys that subscribe to events, without a store and with one.</summary>
    internal static ImmutableArray<IContender> WithSubscribers { get; } = [MeshContender.Events, MeshContender.StoredEvents];

    /// <summary>Programs that listen to events, which nobody stores.</summary>
    internal static ImmutableArray<IContender> WithListeners { get; } =
        [MeshContender.Events, MeshContender.TransientEvents, OrleansContender.Streams, OrleansContender.BatchedStreams];

    /// <summary>Stored keys that can wait for a dependency.</summary>
    internal static ImmutableArray<IContender> InOverload { get; } = [MeshContender.Waiting, OrleansContender.Waiting];

    /// <summary>Job queues in PostgreSQL.</summary>
    internal static ImmutableArray<IContender> WithJobs { get; } =
        [MeshContender.LightJobs, MeshContender.Jobs, MeshContender.Workers, HangfireContender.Polling, HangfireContender.LongPolling];

    /// <summary>A route and Akka.Cluster.Sharding, with state in memory.</summary>
    internal static ImmutableArray<IContender> RoutesInMemory { get; } =
        [MeshContender.Route, ShardedOrdersContender.InMemory, ShardedOrdersContender.InMemoryTuned];

    /// <summary>The same with state in PostgreSQL.</summary>
    internal static ImmutableArray<IContender> StoredRoutes { get; } =
        [MeshContender.StoredRoute, MeshContender.JournalRoute, ShardedOrdersContender.Stored, ShardedOrdersContender.StoredTuned];

    private static IEnumerable<IContender> WithMessageBacklogs =>
        [MeshContender.Messages, MeshContender.TableMessages];

    private static IEnumerable<IContender> WithRecords =>
    [
        .. Typed, MeshContender.Filtered, MeshContender.TypedAsMessagePack, MeshContender.Soak, MeshContender.Workflows, .. Stored,
        .. RoutesInMemory, .. StoredRoutes, MeshContender.TypedList, MeshContender.StoredList,
    ];

    private static IEnumerable<IContender> Known =>
        All.Union(InFailover).Union(WithRecords).Union(UnderTls).Union(WithTelemetry).Union(GatewayWithTelemetry)
            .Union(WithSubscribers).Union(WithListeners).Union(WithJobs).Union(WithMessageBacklogs).Union(InOverload);

    /// <exception cref="ArgumentException">There is no contender of this name. The message lists those that exist.</exception>
    internal static IContender Find(string name) =>
        Known.FirstOrDefault(contender => contender.Name == name)
        ?? throw new ArgumentException($"There is no contender '{name}'; there are {KnownNames}.");

    /// <summary>Returns the contenders of a list. If there is a former build, its contender follows each of Mesh's.</summary>
    /// <param name="names">The names, separated by commas.</param>
    /// <param name="former">The folder of the former build; null for none.</param>
    internal static ImmutableArray<IContender> FindAll(string names, DirectoryInfo? former) =>
    [
        .. names.Split(',').Select(Find).SelectMany<IContender, IContender>(
            contender => former is not null && contender is MeshContender ? [contender, new FormerBuild(contender, former)] : [contender]),
    ];

    /// <summary>Whether there is a contender of this name.</summary>
    internal static bool IsKnown(string name) => Known.Any(contender => contender.Name == name);

    /// <summary>The names of all contenders, for an error message.</summary>
    internal static string KnownNames => Names(Known, ", ");

    /// <summary>The names of these contenders.</summary>
    internal static string Names(IEnumerable<IContender> contenders, string separator) =>
        string.Join(separator, contenders.Select(contender => contender.Name));

    /// <summary>Returns the pairs among these contenders that a report compares.</summary>
    internal static IEnumerable<(string Contender, string Other)> FindPairs(ImmutableArray<string> names) =>
        Pairs.Concat(names.Select(name => (Contender: name, Other: name + FormerBuild.Suffix)))
            .Where(pair => names.Contains(pair.Contender) && names.Contains(pair.Other));

    /// <summary>Whether a contender's requests carry records instead of bytes.</summary>
    internal static bool TakesRecords(IContender contender) => WithRecords.Contains((contender as FormerBuild)?.Present ?? contender);

    /// <summary>Whether this is another product, and neither Mesh nor the physical limit.</summary>
    internal static bool IsPeer(string name) => !Others.Any(other => name.StartsWith(other, StringComparison.Ordinal));
}
