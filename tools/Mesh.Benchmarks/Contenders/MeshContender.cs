using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Mesh.Benchmarks.Backlogs;
using Mesh.Benchmarks.Contenders.Akka;
using Mesh.Benchmarks.Contenders.Outbox;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Overload;
using Mesh.Benchmarks.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Benchmarks.Contenders;

/// <summary>
/// Mesh with its default settings: only names, ports and seeds are set. An outside caller is a member without services.
/// </summary>
internal sealed class MeshContender : IContender
{
    private const int ControlPort = 0;
    private const int DataPort = 1;

    /// <summary>What <c>Mesh.Actors.props</c> sets in the projects of users.</summary>
    private static readonly ImmutableDictionary<string, string?> FromPackage =
        ImmutableDictionary<string, string?>.Empty.Add("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");

    private readonly Action<MeshBuilder> _services;
    private readonly string _settings;
    private readonly Func<IHost, ContenderPlace, MeshContenderNode> _node;
    private readonly bool _tls;

    private MeshContender(
        string name,
        string what,
        Action<MeshBuilder> services,
        Func<IHost, ContenderPlace, MeshContenderNode> node,
        string settings = "",
        bool tls = false,
        bool hasCallerOutside = true)
    {
        Name = name;
        Description = $"Mesh {Version()}, {what}; default settings"
            + (hasCallerOutside ? "; the outside caller is a cluster member without services" : string.Empty);
        _services = services;
        _settings = settings;
        _node = node;
        _tls = tls;
    }

    /// <inheritdoc/>
    public ImmutableDictionary<string, string?> Environment { get; private init; } = FromPackage;

    /// <summary>Whether the state of its services is in PostgreSQL, not in memory.</summary>
    private bool IsStored { get; init; }

    /// <summary>Whether the application has Akka.Persistence.Sql, with its default settings.</summary>
    private bool HasJournal { get; init; }

    /// <summary>Whether its nodes run in replica mode, without seeds.</summary>
    private bool IsReplica { get; init; }

    /// <summary>Configures the application's <see cref="OrdersDb"/> further; null if the application has no tables.</summary>
    private Action<DbContextOptionsBuilder>? ConfigureDb { get; init; }

    /// <summary>Whether the application's connections have Npgsql's default settings.</summary>
    private bool HasDefaultPool { get; init; }

    /// <summary>A handler that answers immediately, called through <see cref="MeshClient"/>.</summary>
    internal static MeshContender Handlers { get; } = new(
        "mesh",
        "IServiceHandler through MeshClient",
        mesh => mesh.AddService<EchoHandler>(MeshContenderNode.Service),
        (host, place) => new SendingNode(host, place));

    /// <summary>The same with <c>mesh.tls</c>: TLS 1.3 with certificates on both sides.</summary>
    internal static MeshContender HandlersUnderTls { get; } = new(
        "mesh-tls",
        "IServiceHandler through MeshClient, TLS 1.3 between nodes, both sides with certificates",
        mesh => mesh.AddService<EchoHandler>(MeshContenderNode.Service),
        (host, place) => new SendingNode(host, place),
        tls: true);

    /// <summary>The same with metrics that are collected each second, and traces of 1 % of the requests.</summary>
    internal static MeshContender HandlersObserved { get; } = new(
        "mesh-observed",
        "IServiceHandler through MeshClient, OpenTelemetry collects metrics each second, and 1 % of the requests belong to a recorded trace",
        mesh => mesh.AddService<EchoHandler>(MeshContenderNode.Service),
        (host, place) => new TracingNode(host, place))
    {
        Environment = FromPackage.AddRange(TelemetryCollection.Environment),
    };

    /// <summary>One actor per key, called through <see cref="MeshClient"/>. Each request is sent once, which is the default.</summary>
    internal static MeshContender Keyed { get; } = new(
        "mesh-keyed",
        "KeyedActor (one per key, strict) through MeshClient",
        mesh => mesh.AddService<EchoActor>(MeshContenderNode.Service),
        (host, place) => new SendingNode(host, place, idempotent: false));

    /// <summary>The same with idempotent requests, each of which has an id and a stored answer.</summary>
    internal static MeshContender KeyedIdempotent { get; } = new(
        "mesh-keyed-idempotent",
        "KeyedActor (one per key, strict) through MeshClient, idempotent: ids and dedup",
        mesh => mesh.AddService<EchoActor>(MeshContenderNode.Service),
        (host, place) => new SendingNode(host, place));

    /// <summary>The same with preferred affinity: keys may leave a suspect node before it is removed.</summary>
    internal static MeshContender KeyedPreferred { get; } = new(
        "mesh-keyed-preferred",
        "KeyedActor (one per key, affinity preferred) through MeshClient",
        mesh => mesh.AddService<EchoActor>(MeshContenderNode.Service),
        (host, place) => new SendingNode(host, place),
        $"mesh.services.{MeshContenderNode.Service}.affinity = preferred");

    /// <summary>A typed service without state, called with a small record.</summary>
    internal static MeshContender Typed { get; } = new(
        "mesh-typed",
        "a class with a contract by IMesh, a small record as JSON",
        mesh => mesh.AddService<IEcho, EchoService>(),
        (host, place) => new TypedNode(host, place, static (mesh, key, options) => mesh.Get<IEcho>(key, options).EchoAsync(Order.Sample)));

    /// <summary>The same with a request context and a filter.</summary>
    internal static MeshContender Filtered { get; } = new(
        "mesh-filtered",
        "mesh-typed with one filter; each call creates a context of two strings for one of 100 tenants",
        mesh => mesh.AddService<IEcho, EchoService>().AddContext<Caller>().AddFilter<TenantFilter>(),
        (host, place) => new TypedNode(
            host, place, static (mesh, key, options) => mesh.WithContext(Caller.Create(key)).Get<IEcho>(key, options).EchoAsync(Order.Sample)),
        hasCallerOutside: false);

    /// <summary>The same, but the record travels as MessagePack.</summary>
    internal static MeshContender TypedAsMessagePack { get; } = new(
        "mesh-typed-messagepack",
        "a class with a contract by IMesh, a small record as MessagePack",
        mesh => mesh.AddService<IPackedEcho, EchoService>(),
        (host, place) => new TypedNode(host, place, static (mesh, key, options) => mesh.Get<IPackedEcho>(key, options).EchoAsync(Order.Sample)));

    /// <summary>A typed service that keeps a record in memory as the state of its key. Each call changes it.</summary>
    internal static MeshContender TypedState { get; } = new(
        "mesh-typed-state",
        "a class with a contract and IState (one writer for each key, strict) by IMesh, a small record as JSON; each call changes the state",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Add, idempotent: null));

    /// <summary>A typed service whose state is in PostgreSQL. Each call changes it, and returns when that is stored.</summary>
    internal static MeshContender Stored { get; } = new(
        "mesh-stored",
        "a class with a contract and IState in PostgreSQL by IMesh, a small record as JSON; each call changes the state",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Add, idempotent: null))
    {
        IsStored = true,
    };

    /// <summary>The same service, whose state is only read.</summary>
    internal static MeshContender StoredReads { get; } = new(
        "mesh-stored-reads",
        "the same, but each call is [ReadOnly]; every key has state",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Read, prepare: Add))
    {
        IsStored = true,
    };

    /// <summary>The same without asking the voters.</summary>
    internal static MeshContender UnconfirmedReads { get; } = new(
        "mesh-unconfirmed-reads",
        "the same with mesh.lease.confirm-reads = off",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Read, prepare: Add),
        "mesh.lease.confirm-reads = off")
    {
        IsStored = true,
    };

    /// <summary>The same without a store.</summary>
    internal static MeshContender MemoryReads { get; } = new(
        "mesh-memory-reads",
        "the same without a store",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Read, prepare: Add));

    /// <summary><see cref="TypedState"/> with a larger argument, result and state.</summary>
    internal static MeshContender TypedList { get; } = new(
        "mesh-typed-list",
        "mesh-typed-state with a list of 20 records, about 2 KB of JSON, as the argument, the result and the state",
        mesh => mesh.AddService<IOrderLists, OrderListService>(),
        (host, place) => new TypedNode(host, place, ReplaceAsync, idempotent: null));

    /// <summary><see cref="Stored"/> with a larger argument, result and state.</summary>
    internal static MeshContender StoredList { get; } = new(
        "mesh-stored-list",
        "mesh-stored with a list of 20 records, about 2 KB of JSON, as the argument, the result and the state",
        mesh => mesh.AddService<IOrderLists, OrderListService>(),
        (host, place) => new TypedNode(host, place, ReplaceAsync, idempotent: null))
    {
        IsStored = true,
    };

    /// <summary><see cref="Stored"/> in replica mode.</summary>
    internal static MeshContender Replica { get; } = new(
        "mesh-replica",
        "replica mode, which includes TLS between nodes; each call changes the state in PostgreSQL",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Add, idempotent: null))
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary><see cref="Replica"/> with default request options, and a key that waits for a dependency.</summary>
    internal static MeshContender Waiting { get; } = new(
        "mesh-waiting",
        "replica mode, which includes TLS between nodes; each call changes the state in PostgreSQL",
        mesh => mesh.AddService<IWaitingOrders, WaitingOrdersService>(),
        (host, place) => new TypedNode(
            host, place, static (mesh, key, _) => mesh.Get<IWaitingOrders>(key).AddAsync(Order.Sample, OverloadPlan.GetWaitMilliseconds(key))),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary><see cref="StoredReads"/> in replica mode.</summary>
    internal static MeshContender ReplicaReads { get; } = new(
        "mesh-replica-reads",
        "replica mode; each call is [ReadOnly], and asks PostgreSQL; every key has state",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Read, prepare: Add))
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary><see cref="ReplicaReads"/> from the owner's memory, as a grain of Orleans reads.</summary>
    /// <remarks>With the default of 10 s, most keys would be confirmed again after each pause of the load.</remarks>
    internal static MeshContender StaleReads { get; } = new(
        "mesh-stale-reads",
        "replica mode; each call is [ReadOnly], with stale-reads = always and max-staleness = 10m; every key has state",
        mesh => mesh.AddService<IOrders, OrdersService>(),
        (host, place) => new TypedNode(host, place, Read, prepare: Add),
        "mesh.service-defaults { stale-reads = always, max-staleness = 10m }")
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary><see cref="ReplicaReads"/> with a large state and a small reply.</summary>
    internal static MeshContender LargeReads { get; } = new(
        "mesh-large-reads",
        "replica mode; each call is [ReadOnly], and returns one record of a state of 16 KB",
        mesh => mesh.AddService<IOrderHistory, OrderHistoryService>(),
        (host, place) => new TypedNode(
            host,
            place,
            static (mesh, key, options) => mesh.Get<IOrderHistory>(key, options).ReadLastAsync(),
            prepare: static (mesh, key, options) => mesh.Get<IOrderHistory>(key, options).FillAsync())
        {
            PreparedKeyCount = OrderHistory.KeyCount,
        },
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Many keys that send messages to one key.</summary>
    internal static MeshContender Mailbox { get; } = new(
        "mesh-mailbox",
        "replica mode; each call sends a message to the same key, whose handler changes its state in PostgreSQL",
        mesh => mesh.AddService<IOrderSender, OrderSenderService>().AddService<IOrderTotal, OrderTotalService>(),
        (host, place) => new MeshMessageNode(
            host, place, static (services, key, message) => services.GetRequiredService<IMesh>().Get<IOrderSender>(key).SendAsync(message)),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>A row and a message in one transaction of the application.</summary>
    internal static MeshContender Outbox { get; } = CreateOutbox<OrderReceiverService>("mesh-outbox", "each message goes to a random key", SaveAsync);

    /// <summary>The same with a job.</summary>
    internal static MeshContender OutboxJobs { get; } =
        CreateOutbox<OrderJobService>("mesh-outbox-jobs", "each save enqueues a job of a stateless service", SaveJobAsync);

    /// <summary>A message whose handler changes its key's state.</summary>
    internal static MeshContender OutboxState { get; } =
        CreateOutbox<CountingReceiverService>("mesh-outbox-state", "each message goes to a random key, and changes its state", SaveAsync);

    /// <summary>A message whose handler stores a row.</summary>
    internal static MeshContender OutboxRows { get; } = CreateOutbox<StoringReceiverService>(
        "mesh-outbox-rows", "each message goes to a random key, whose handler inserts a row through IMeshDb", SaveAsync);

    /// <summary><see cref="Outbox"/> with Npgsql's default settings.</summary>
    internal static MeshContender DefaultOutbox { get; } =
        CreateOutbox<OrderReceiverService>("mesh-outbox-default", "each message goes to a random key", SaveAsync, hasDefaultPool: true);

    /// <summary><see cref="OutboxJobs"/> with Npgsql's default settings.</summary>
    internal static MeshContender DefaultOutboxJobs { get; } = CreateOutbox<OrderJobService>(
        "mesh-outbox-jobs-default", "each save enqueues a job of a stateless service", SaveJobAsync, hasDefaultPool: true);

    /// <summary><see cref="OutboxState"/> with Npgsql's default settings.</summary>
    internal static MeshContender DefaultOutboxState { get; } = CreateOutbox<CountingReceiverService>(
        "mesh-outbox-state-default", "each message goes to a random key, and changes its state", SaveAsync, hasDefaultPool: true);

    /// <summary><see cref="Replica"/> with a row of the application in each commit.</summary>
    internal static MeshContender Tables { get; } = new(
        "mesh-tables",
        "replica mode; each call changes the state, and inserts a row through IMeshDb in the same commit",
        mesh => mesh.UseDbContext<OrdersDb>().AddService<IOrderBook, OrderBookService>(),
        (host, place) => new TypedNode(
            host, place, static (mesh, key, options) => mesh.Get<IOrderBook>(key, options).AddAsync(Order.Sample), idempotent: null),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
        ConfigureDb = _ => { },
    };

    /// <summary>Stored changes with messages, reminders and events.</summary>
    internal static MeshContender Soak { get; } = new(
        "mesh-soak",
        "each call changes state in PostgreSQL; of ten calls, one also sends a message, one sets a reminder of 3 s, and one publishes an event",
        mesh => mesh.AddService<IMixedWork, MixedWorkService>().AddService<IReceiver, ReceiverService>(),
        (host, place) => new TypedNode(
            host, place, static (mesh, key, options) => mesh.Get<IMixedWork>(key, options).AddAsync(Order.Sample, key), idempotent: null),
        hasCallerOutside: false)
    {
        IsStored = true,
    };

    /// <summary>Jobs of a stateless service.</summary>
    internal static MeshContender LightJobs { get; } = new(
        "mesh-enqueue",
        $"replica mode; IMesh.EnqueueAsync sends each job to a stateless service with BackgroundLimit = {IJobNode.Workers}",
        LightJobNode.AddServices,
        (host, place) => new LightJobNode(host, place),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Workflows of one step under a concurrency limit.</summary>
    internal static MeshContender Jobs { get; } = new(
        "mesh-jobs",
        $"replica mode; each job is a workflow with one step under a limit with Concurrency = {IJobNode.Workers}",
        MeshJobNode.AddServices,
        (host, place) => new MeshJobNode(host, place),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Workflows of one step that share the node's workers.</summary>
    internal static MeshContender Workers { get; } = new(
        "mesh-workers",
        $"replica mode; each job is a workflow with one step, and MaxConcurrentSteps = {IJobNode.Workers}",
        MeshJobNode.AddServicesWithoutLimit,
        (host, place) => new MeshJobNode(host, place),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Messages that change their receivers' state.</summary>
    internal static MeshContender Messages { get; } = new(
        "mesh-messages",
        "replica mode; IMesh.SendAsync sends each message with a MessageId to one of 1,000 keys, which changes its state",
        MessageBacklogNode.AddStateReceiver,
        (host, place) => new MessageBacklogNode(host, place),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Messages that write the application's table.</summary>
    internal static MeshContender TableMessages { get; } = new(
        "mesh-table-messages",
        $"replica mode; each message inserts a row through IMeshDb, and then waits for {CreateBacklog.JobMilliseconds} ms",
        MessageBacklogNode.AddTableReceiver,
        (host, place) => new MessageBacklogNode(host, place),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
        ConfigureDb = _ => { },
        HasDefaultPool = true,
    };

    /// <summary>Workflows of three steps.</summary>
    internal static MeshContender Workflows { get; } = new(
        "mesh-workflows",
        "replica mode; each request starts a workflow of three steps, and waits for its result",
        ShortWorkflows.AddServices,
        (host, place) => new TypedNode(host, place, static (mesh, _, options) => ShortWorkflows.RunAsync(mesh, options), idempotent: null),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>Events without a store.</summary>
    internal static MeshContender Events { get; } = new(
        "mesh-events",
        "without a store; keys of a service publish by IEvents, keys subscribe by request, and programs listen by IMesh",
        MeshEventNode.AddServices,
        (host, place) => new MeshEventNode(host, place, isStored: false),
        hasCallerOutside: false);

    /// <summary>The same with events and the state of subscribers in PostgreSQL.</summary>
    internal static MeshContender StoredEvents { get; } = new(
        "mesh-stored-events",
        "the same with PostgreSQL",
        MeshEventNode.AddServices,
        (host, place) => new MeshEventNode(host, place, isStored: true),
        hasCallerOutside: false)
    {
        IsStored = true,
    };

    /// <summary>Events of a transient topic.</summary>
    internal static MeshContender TransientEvents { get; } = new(
        "mesh-transient",
        "replica mode, which includes TLS between nodes; a transient topic, published and listened to through IMesh",
        mesh => mesh.AddService<EchoHandler>(MeshContenderNode.Service).AddTransientTopic<Order>(),
        (host, place) => new MeshEventNode(host, place, isStored: false, isTransient: true),
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary>The handler, called through the routing actor.</summary>
    internal static MeshContender Asking { get; } = new(
        "mesh-ask",
        "IServiceHandler by Akka's Ask of the routing actor",
        mesh => mesh.AddService<EchoHandler>(MeshContenderNode.Service),
        (host, place) => new AskingNode(host, place));

    /// <summary><see cref="TypedState"/>, called through a route.</summary>
    internal static MeshContender Route { get; } = new(
        "mesh-route",
        "seed mode; Ask through a route; each call changes the state in memory",
        AddOrdersRoute,
        CreateRouteNode,
        hasCallerOutside: false);

    /// <summary><see cref="Replica"/>, called through a route.</summary>
    internal static MeshContender StoredRoute { get; } = new(
        "mesh-route-stored",
        "replica mode, which includes TLS between nodes; Ask through a route; each call changes the state in PostgreSQL",
        AddOrdersRoute,
        CreateRouteNode,
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
    };

    /// <summary><see cref="StoredRoute"/> with an event in the journal of Akka.Persistence.Sql in each commit.</summary>
    internal static MeshContender JournalRoute { get; } = new(
        "mesh-route-journal",
        "replica mode, which includes TLS between nodes; Ask through a route; each call changes the state, and appends one event as Akka's JSON",
        mesh => AddRoute(mesh.AddService<IOrders, JournaledOrdersService>()).AddJournal<IOrders>(key => key).AllowMessages(typeof(Order)),
        CreateRouteNode,
        hasCallerOutside: false)
    {
        IsStored = true,
        IsReplica = true,
        HasJournal = true,
    };

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description { get; }

    /// <inheritdoc/>
    public IDisposable? Prepare(ContenderPlace place) =>
        _tls ? new ClusterCertificates(place) : IsStored ? new ClusterDatabase(place, ConfigureDb is null ? null : OrdersDb.Tables) : null;

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        if (ConfigureDb is { } configureDb)
        {
            var connectionString = HasDefaultPool ? ClusterDatabase.ConnectionTo(place) : OrdersDb.Tune(ClusterDatabase.ConnectionTo(place));
            builder.Services.AddDbContextPool<OrdersDb>(options => configureDb(options.UseNpgsql(connectionString)));
            builder.Services.AddScoped<CommitReport>();
        }

        var config = ConfigOf(place).WithFallback(ConfigurationFactory.ParseString(SettingsAt(place)));
        Action<MeshBuilder> configure = place.HostsKeys ? _services : _ => { };
        if (HasJournal)
        {
            var journal = ShardedOrdersContender.GetJournalSettings(place, isTuned: false);
            configure += mesh => mesh.ConfigureAkka(akka => akka.AddHocon(journal, HoconAddMode.Prepend));
        }

        if (JobRetention.Current is { DeletesSingly: true })
        {
            builder.Services.AddMesh(config, configure, Safeguards.All.Without(Safeguard.DeleteInBulk));
        }
        else
        {
            builder.Services.AddMesh(config, configure);
        }

        var host = builder.Build();
        await host.StartAsync(cancellation);
        return _node(host, place);
    }

    private static ValueTask<Order> Add(IMesh mesh, string key, RequestOptions options) => mesh.Get<IOrders>(key, options).AddAsync(Order.Sample);

    private static ValueTask<Order> Read(IMesh mesh, string key, RequestOptions options) => mesh.Get<IOrders>(key, options).ReadAsync();

    private static async ValueTask<Order> ReplaceAsync(IMesh mesh, string key, RequestOptions options) =>
        (await mesh.Get<IOrderLists>(key, options).ReplaceAsync(OrderList.Sample)).Orders[0];

    private static void AddOrdersRoute(MeshBuilder mesh) => AddRoute(mesh.AddService<IOrders, OrdersService>());

    private static MeshBuilder AddRoute(MeshBuilder mesh) => mesh
        .AddRoute<AddOrder, IOrders>(route => route.On<AddOrder>(message => message.Key).Call((orders, message) => orders.AddAsync(message.Order)));

    private static TypedNode CreateRouteNode(IHost host, ContenderPlace place)
    {
        var route = host.Services.GetRequiredService<ActorRegistry>().Get<AddOrder>();
        return new(host, place, (_, key, _) => new(route.Ask<Order>(new AddOrder(key, Order.Sample), place.Timeout)));
    }

    private static MeshContender CreateOutbox<TReceiver>(
        string name, string what, Func<IServiceProvider, string, OrderPlaced, ValueTask> save, bool hasDefaultPool = false)
        where TReceiver : class, IOrderReceiver => new(
        name,
        $"replica mode; UseMeshOutbox; {what}{(hasDefaultPool ? "; no prepared statements" : "")}",
        mesh => (typeof(TReceiver) == typeof(StoringReceiverService) ? mesh.UseDbContext<OrdersDb>() : mesh).AddService<IOrderReceiver, TReceiver>(),
        (host, place) => new MeshMessageNode(host, place, save),
        hasCallerOutside: false)
        {
            IsStored = true,
            IsReplica = true,
            ConfigureDb = options => options.UseMeshOutbox(),
            HasDefaultPool = hasDefaultPool,
        };

    private static ValueTask SaveAsync(IServiceProvider services, string key, OrderPlaced message) =>
        SaveAsync(services, message, messages => messages.To<IOrderReceiver>(key).Send(receiver => receiver.ReceiveAsync(message)));

    private static ValueTask SaveJobAsync(IServiceProvider services, string key, OrderPlaced message) =>
        SaveAsync(services, message, messages => messages.Enqueue<IOrderReceiver>(receiver => receiver.ReceiveAsync(message)));

    private static async ValueTask SaveAsync(IServiceProvider services, OrderPlaced message, Action<IOutgoingMessages> send)
    {
        await using var scope = services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
        db.AddOrder(message.Order);
        send(db.Messages());
        await db.SaveChangesAsync();
    }

    private string SettingsAt(ContenderPlace place) => $"""
        {_settings}
        {(_tls ? $"mesh.tls.directory = \"{ClusterCertificates.DirectoryOf(place)}\"" : string.Empty)}
        mesh.state.store = {(IsStored ? "postgres" : "memory")}
        mesh.{(IsReplica ? "cluster" : "state")}.postgres = "{(IsStored ? ClusterDatabase.ConnectionTo(place) : string.Empty)}"
        """;

    /// <summary>The settings that a deployment needs: name, ports and seeds. A single node must declare that it is alone.</summary>
    private Config ConfigOf(ContenderPlace place)
    {
        var seeds = Enumerable.Range(0, IsReplica ? 0 : place.Nodes)
            .Select(index => $"\"127.0.0.1:{place.PortOf(index, ControlPort)}\"");
        return ConfigurationFactory.ParseString($$"""
            mesh.node {
              name = "node{{place.Index}}"
              hostname = "127.0.0.1"
              port = {{place.Port(ControlPort)}}
              data-port = {{place.Port(DataPort)}}
              seeds = [{{string.Join(", ", seeds)}}]
            }
            {{(place.Nodes == 1 ? "mesh.formation.alone = on" : string.Empty)}}
            petabridge.cmd.port = 0
            """);
    }

    private static string Version() => typeof(MeshClient).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
