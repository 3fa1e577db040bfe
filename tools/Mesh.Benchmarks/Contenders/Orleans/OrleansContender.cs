using System.Net;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Overload;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>
/// Orleans, with a grain for each key. An inside caller uses the silo's own client; an outside caller is a client with the
/// gateways of all silos.
/// </summary>
internal sealed class OrleansContender : IContender
{
    private const string Cluster = "bench";
    private const int SiloPort = 0;
    private const int GatewayPort = 1;

    private readonly Func<IHost, ContenderPlace, IContenderNode> _node;

    private OrleansContender(string name, string what, Func<IHost, ContenderPlace, IContenderNode> node)
    {
        (Name, _node) = (name, node);
        Description = $"Orleans {Versions.Of<SiloMessagingOptions>()}, a grain per key, [RandomPlacement], [Immutable] messages, ValueTask{what}";
    }

    /// <summary>A grain that returns what it gets.</summary>
    internal static OrleansContender Echo { get; } = new("orleans", string.Empty, (host, place) => new OrleansNode<Echo>(
        host,
        place,
        static (grains, key, payload) => grains.GetGrain<IEchoGrain>(key).EchoAsync(new Echo(payload)),
        static echo => echo.Payload.Length == Workload.PayloadBytes));

    /// <summary>A grain that returns the record that it gets.</summary>
    internal static OrleansContender Typed { get; } = new("orleans-typed", ", a small record", (host, place) => new OrleansNode<StoredOrder>(
        host,
        place,
        static (grains, key, _) => grains.GetGrain<IEchoGrain>(key).EchoOrderAsync(StoredOrder.Sample),
        static order => order.Count > 0));

    /// <summary>A grain that keeps a record in memory. Each call changes it.</summary>
    internal static OrleansContender TypedState { get; } = new(
        "orleans-typed-state",
        ", a small record, kept in a field of the grain and changed by each call",
        (host, place) => new OrleansNode<StoredOrder>(
            host,
            place,
            static (grains, key, _) => grains.GetGrain<IKeepingGrain>(key).AddAsync(StoredOrder.Sample),
            static order => order.Count > 0));

    /// <summary>A grain with state in PostgreSQL. Each call changes it, and returns when that is stored.</summary>
    internal static OrleansContender Stored { get; } = new(
        "orleans-stored",
        $", IPersistentState by its AdoNet storage; {GrainStorage.Description}",
        (host, place) => new OrleansNode<StoredOrder>(
            host,
            place,
            static (grains, key, _) => grains.GetGrain<IOrderGrain>(key).AddAsync(StoredOrder.Sample),
            static order => order.Count > 0))
    {
        IsStored = true,
    };

    /// <summary>The same grain, whose state is only read. Orleans answers from memory.</summary>
    internal static OrleansContender StoredReads { get; } = new(
        "orleans-reads",
        ", IPersistentState by its AdoNet storage; each call returns the state from memory; every key has state",
        (host, place) => new OrleansNode<StoredOrder>(
            host,
            place,
            static (grains, key, _) => grains.GetGrain<IOrderGrain>(key).ReadAsync(),
            static order => order is not null) // the keys of the probes have no state
        {
            Prepare = static (grains, key) => grains.GetGrain<IOrderGrain>(key).AddAsync(StoredOrder.Sample),
        })
    {
        IsStored = true,
    };

    /// <summary><see cref="Stored"/> with a grain that waits for a dependency.</summary>
    internal static OrleansContender Waiting { get; } = new(
        "orleans-waiting",
        $", IPersistentState by its AdoNet storage; {GrainStorage.Description}",
        (host, place) => new OrleansNode<StoredOrder>(
            host,
            place,
            static (grains, key, _) => grains.GetGrain<IOrderGrain>(key).AddAfterAsync(StoredOrder.Sample, OverloadPlan.GetWaitMilliseconds(key)),
            static order => order.Count > 0))
    {
        IsStored = true,
    };

    /// <summary>Memory streams with their default settings.</summary>
    internal static OrleansContender Streams { get; } = WithStreams("orleans-streams", "as in its quick start", MemoryStreams.Add);

    /// <summary>Memory streams that are set up for throughput.</summary>
    internal static OrleansContender BatchedStreams { get; } = WithStreams(
        "orleans-streams-batched",
        $"BatchContainerBatchSize {MemoryStreams.BatchSize:N0}, GetQueueMsgsTimerPeriod {MemoryStreams.PullMilliseconds} ms",
        MemoryStreams.AddBatched);

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description { get; private init; }

    private bool IsStored { get; init; }

    private Action<ISiloBuilder>? AddStreams { get; init; }

    /// <inheritdoc/>
    public IDisposable? Prepare(ContenderPlace place) => IsStored ? new ClusterDatabase(place, GrainStorage.Tables) : null;

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        if (place.HostsKeys)
        {
            builder.UseOrleans(silo => Configure(silo, place));
        }
        else
        {
            builder.UseOrleansClient(client => Configure(client, place));
        }

        var host = builder.Build();
        await host.StartAsync(cancellation);
        return _node(host, place);
    }

    private static OrleansContender WithStreams(string name, string how, Action<ISiloBuilder> add) =>
        new(name, string.Empty, (host, place) => new OrleansEventNode(host, Echo._node(host, place)))
        {
            Description = $"Orleans {Versions.Of<SiloMessagingOptions>()}, memory streams, {how}; the clients of the silos publish, "
                + "and listen by IAsyncBatchObserver; [Immutable] events",
            AddStreams = add,
        };

    private void Configure(ISiloBuilder silo, ContenderPlace place)
    {
        silo.UseLocalhostClustering(
            place.Port(SiloPort),
            place.Port(GatewayPort),
            new IPEndPoint(IPAddress.Loopback, place.PortOf(0, SiloPort)),
            Cluster,
            Cluster);
        silo.Configure<SiloMessagingOptions>(options => options.ResponseTimeout = place.Timeout);
        AddStreams?.Invoke(silo);
        if (IsStored)
        {
            GrainStorage.Add(silo, ClusterDatabase.ConnectionTo(place));
        }

        if (place.Tuning is Tuning.Fast)
        {
            silo.Configure<ClusterMembershipOptions>(Hasten);
        }
    }

    private static void Configure(IClientBuilder client, ContenderPlace place)
    {
        var gateways = Enumerable.Range(0, place.Nodes).Select(index => place.PortOf(index, GatewayPort));
        client.UseLocalhostClustering([.. gateways], Cluster, Cluster);
        client.Configure<ClientMessagingOptions>(options => options.ResponseTimeout = place.Timeout);
    }

    /// <summary>
    /// A silo that misses two probes in a row is declared dead by a single vote: of three silos, only one can vote besides the
    /// one that asks.
    /// </summary>
    private static void Hasten(ClusterMembershipOptions options)
    {
        options.ProbeTimeout = TimeSpan.FromMilliseconds(500);
        options.NumMissedProbesLimit = 2;
        options.NumVotesForDeathDeclaration = 1;
    }
}
