using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Creates and connects the parts of one node.</summary>
internal sealed class MeshRuntime : IBootstrapNode, IDisposable
{
    private static readonly TimeSpan BusyTick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan IdleTick = TimeSpan.FromMilliseconds(500);

    private const int TicksPerSweep = 5;

    private readonly IServiceProvider _provider;
    private readonly NodeModules _modules;
    private readonly ImmutableArray<INodeFeature> _features;
    private readonly PacedTimer _deadlines;
    private readonly RunningRequests _running;
    private readonly bool _watchesProcess; // false in a test cluster, whose nodes share the thread pool and the heap with other tests
    private readonly MemoryWatch _memory;
    private int _ticks;
    private long _sweptAt; // monotonic time, in ticks

    public MeshRuntime(
        MeshOptions options,
        IServiceProvider provider,
        TimeProvider clock,
        ILoggerFactory logs,
        Safeguards safeguards,
        NodeSubstitutes? substitutes = null)
    {
        var jitter = RetryJitter.Create(options.Requests.Retry.BackgroundJitterPercent, clock);
        var requestClock = substitutes?.RequestClock ?? clock;
        clock = substitutes?.Clock ?? clock;
        Options = options;
        _provider = provider;
        Node = new NodeContext(options.Node.Name, clock, logs.CreateLogger("Mesh"), safeguards)
        {
            Seed = ComputeSeed(options.Node),
            RequestClock = requestClock,
            Jitter = jitter,
            Tracker = substitutes?.Tracker,
        };
        Pauses = new PauseGate(requestClock)
        {
            Workflows = options.Services.Where(DurableServices.IsWorkflow).Select(service => service.Name).ToHashSet(),
        };
        var random = new Random((int)Node.Seed);
        _running = new RunningRequests(requestClock, options.Requests.MaxDeadline);
        Services = new ServiceHosts(
            options.Services.Where(service => service.Type is not null).Select(service => CreateHost(service, substitutes)),
            _running,
            safeguards.IsOn(Safeguard.Deduplication) ? new Deduplicator(requestClock, options.Dedup, _running) : null)
        {
            Busy = Node.Busy,
        };
        _watchesProcess = substitutes is null;
        _memory = new(_watchesProcess ? Services.Keyed : [], KeyMemory.Process, Node.ThrottledLog);
        var leases = new NodeLeases(
            options.Node,
            options.Lease,
            clock,
            options.Formation.Alone,
            safeguards.IsOn(Safeguard.Lease),
            trustsClock: !safeguards.IsOn(Safeguard.ConfirmedReads));
        leases.Confirmations.Ask = Links.AskVoters;
        leases.Confirmations.BeginSoon = new VoterRounds(leases.Confirmations).BeginSoon;
        Directory = options.Node.IsReplica ? new NodeDirectory(TimeProvider.System, safeguards) : null;
        Plane = new DataPlane(Node, options.DataPlane, leases, new StateGossip(clock), Services)
        {
            Identity = provider.GetService<TlsIdentity>() ?? (Directory is null ? null : ReplicaHosting.CreateIdentity(options.Node, Directory)),
            Connect = substitutes?.Connect,
            Pool = substitutes?.Pool,
        };
        Voters = new VoterRegister(Node, leases, Plane.States, new VoterFile(options.Node.Directory));
        Router = new RequestRouter(options.Node.Name, options.Requests, options.Decisions, requestClock, new Random(random.Next()))
        {
            Busy = Node.Busy,
            GetDoubt = () => Plane.ReplicaDoubt,
        };
        LinkFactory = new LinkFactory(Plane, Router, random);
        Self = new LocalPeer(options.Node.Name, Services, Router, Plane.StandAside) { Tracker = Node.Tracker };
        Loads = new LoadTable(options.Ejection, Node.Seed);
        Routes = new RouteTableBuilder(Node, options.DefinitionOf, options.Ejection, Loads, Self);
        Lifecycle = new NodeLifecycle(Node.Log);
        OrderedCalls = new OrderedCalls(Node, Router.Start, options.DefinitionOf);
        Lifecycle.Exited += OrderedCalls.OnExited;
        Lifecycle.Exited += Router.MarkExited;
        State = new MeshState(Node, options.DefinitionOf, Plane, Links, Services, Router, Loads)
        {
            IsExiting = () => Lifecycle.ExitReason is not null,
        };
        ManagedNode = new ManagedNode
        {
            Context = Node,
            State = State,
            Services = Services,
            Router = Router,
            Plane = Plane,
            Links = Links,
            History = new NodeHistory(clock),
            Starvation = new StarvationProbe(clock, options.Detection.Tick),
            StatusCounts = new MemberStatusCounts(),
            Drain = new Drain(Node, Services, Plane.States, options.Drain, () => State.View.Self is not null)
            {
                IsOnDrainingNode = call => Router.Routes.IsOwnerDraining(call.Service, call.Key),
            },
            Voters = Voters,
            Directory = Directory,
            Restart = why => Lifecycle.LeaveFor(ExitCode.Removed, why),
            Leave = Lifecycle.Leave,
        };
        ManagedNode.Drain.Add(OrderedCalls);
        PoolWatch = ManagedNode.AddStandingAside(Self, options);
        _modules = provider.GetService<NodeModules>() ?? new();
        _features = NodeFeatures.Of(ManagedNode, options, provider);
        State.FeatureChecks = () => Features.Select(feature => feature.Readiness).OfType<ReadinessCheck>();
        Queries = new NodeQueryHandler(
            clock,
            LocalNodeQueries.Create(
                ManagedNode,
                GetCertificates,
                provider.GetRequiredService<Audit>,
                DescribeStore,
                provider.GetRequiredService<SuspectPace>,
                options.Json)
                .Append(NodeQueryHandler.Handler.Of(NodeQueryKinds.EndedJobs, (_, _) => provider.GetRequiredService<JobCounts>().GetHistory()))
                .Append(NodeQueryHandler.Handler.Of(
                    NodeQueryKinds.DashboardAction, (query, _) => provider.GetRequiredService<DashboardActions>().Answer(query)))
                .Append(NodeQueryHandler.Handler.Of(
                    NodeQueryKinds.DashboardForm, (claim, _) => provider.GetRequiredService<DashboardActions>().Claim(claim)))
                .Append(NodeQueryHandler.Handler.Of(NodeQueryKinds.Pauses, (_, _) => ConfirmPauses()))
                .Append(NodeQueryHandler.Handler.Of(
                    NodeQueryKinds.CancelJob, (query, _) => provider.GetRequiredService<JobCanceler>().Signal(query)))
                .Append(NodeQueryHandler.Handler.Of(
                    NodeQueryKinds.RunningWork, (query, _) => provider.GetRequiredService<RunningWorkReader>().Answer(query))));
        Plane.Batches.ChecksItself = true;
        Plane.States.NodeReceived += OnPeerState;
        Plane.OnRemoved = why => End(ExitCode.Removed, $"{why}. The node must be restarted to join the cluster again.");
        _deadlines = new PacedTimer(requestClock, Node.Busy, BusyTick, IdleTick, _ => Tick());
    }

    public MeshOptions Options { get; }

    public NodeContext Node { get; }

    public ServiceHosts Services { get; }

    public PauseGate Pauses { get; }

    /// <inheritdoc cref="JoiningNode.Application"/>
    public string? Application { get; set; }

    /// <summary>Whether the services have been created, so that this node can be in a cluster.</summary>
    public bool HasServices { get; set; }

    public DataPlane Plane { get; }

    /// <summary>The node's view of the node table; null unless the node runs in replica mode.</summary>
    public NodeDirectory? Directory { get; }

    /// <summary>The setup of the resolver that decides which side of a network partition keeps running.</summary>
    public Setup DowningSetup => Directory is null ? new VoterSetup(Plane.Leases.Voters) : new ReplicaSetup(Directory, Node);

    public PeerLinks Links { get; } = new();

    public LinkFactory LinkFactory { get; }

    public RequestRouter Router { get; }

    public RouteTableBuilder Routes { get; }

    public OrderedCalls OrderedCalls { get; }

    /// <summary>The peer that represents this node in its own routes.</summary>
    public IPeer Self { get; }

    /// <summary>The load of each node for each service, as this node measures it.</summary>
    public LoadTable Loads { get; }

    public IEnumerable<INodeFeature> Features => _modules.GetAll<INodeFeature>().Concat(_features);

    public MeshState State { get; }

    /// <summary>The parts that operators inspect and control.</summary>
    public ManagedNode ManagedNode { get; }

    /// <summary>The set of voters that this node has accepted.</summary>
    public VoterRegister Voters { get; }

    /// <summary>Answers the queries of other nodes.</summary>
    public NodeQueryHandler Queries { get; }

    public NodeLifecycle Lifecycle { get; }

    public PoolWatch PoolWatch { get; }

    /// <summary>The node's store. It is resolved on use, because it depends on this runtime.</summary>
    public StoreConnection Connection => _provider.GetRequiredService<StoreConnection>();

    /// <inheritdoc/>
    public ClusterId? ClusterId => State.ClusterId;

    /// <inheritdoc/>
    public MeshView View => State.View;

    /// <inheritdoc/>
    public string? WaitsFor
    {
        set => State.WaitsFor = value;
    }

    /// <inheritdoc/>
    public TimeSpan? LastDialledAt => Plane.LastDialledAt;

    /// <inheritdoc/>
    public bool IsSuspect(MeshMember member) =>
        Links.All.TryGetValue(member.Identity, out var link) && (!link.EnsureMonitored() || link.Suspicion is { IsSuspect: true, IsStandingAside: false });

    /// <summary>Sets this node's incarnation, and enables its shutdown. Called when the actor system has started.</summary>
    public void Identify(ActorSystem system)
    {
        Lifecycle.Start(system);
        LinkAwareFailureDetector.UseLinks(system.EventStream, new LinkEvidence(Plane, Links, Directory, () => View, PoolWatch.StarvedMembers));
        Identify(Cluster.Get(system).SelfUniqueAddress.Uid);
        if (Directory is not null)
        {
            ReplicaHosting.PaceGossip(system, () => View, Plane);
        }

        if (_watchesProcess)
        {
            var exit = Options.StandAside.MayForceExit ? new ForcedExit(Node, Options.Drain.Timeout, ForcedExit.EndProcess) : null;
            PoolWatch.Start(() => Lifecycle.ExitReason, () => Lifecycle.HasEnded, exit);
        }
    }

    /// <summary>Sets this node's incarnation.</summary>
    public void Identify(int incarnation)
    {
        var identity = new NodeIdentity(Node.Name, incarnation);
        State.Identity = identity;
        Plane.States.Self = identity;
        Router.Origin = identity.ToString();
        foreach (var host in Services.All.Where(host => host.Keyed is { Definition.IsStrict: true }))
        {
            host.Keyed!.Strict = new KeyOwnershipGuard(
                (host as HandlerHost)?.Mailboxes!.HandoverName ?? host.Definition.Name,
                identity,
                Plane.States,
                Plane.Leases.Own.Holds,
                Plane.Leases.Fences.HasExpired,
                Node.Clock,
                Node.Safeguards)
            {
                RingService = host.Definition.Name,
                Leases = host.Keyed.Definition.IsDurable ? Plane.Leases : null,
                IsAbsent = Directory is null ? null : IsAbsent,
                StandAside = Directory is not null && host.Keyed.Definition.IsDurable ? Plane.StandAside : null,
                IsHeldElsewhere = Directory is not null && Node.Safeguards.IsOn(Safeguard.RunningWorkStays)
                    ? position => IsHeldElsewhere(host.Definition.Name, position)
                    : null,
            };
        }
    }

    /// <summary>Sets the cluster that this node is in or joins. The node then answers the handshakes of its peers.</summary>
    public void Enter(ClusterId cluster)
    {
        var (identity, shared) = (State.Identity, XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(Options.Shared)));
        Plane.Self = new Hello(Wire.MinVersion, Wire.MaxVersion, cluster.ToString(), identity, identity, shared);
        State.ClusterId = cluster;
    }

    /// <summary>Returns this node's row in the node table; null before the node may have one.</summary>
    public NodeRow? DescribeRow()
    {
        if (Directory is null)
        {
            return NodeRows.DescribeMember(View, ClusterId);
        }

        if (!HasServices) // other replicas wait for a node that has a row
        {
            return null;
        }

        string[] stored = [.. Options.Services.Where(service => service.ReceivesMessages).Select(service => service.Name)];
        var unjoined = new NodeRow(State.Identity.ToString(), Plane.Leases.Voters.Own.ToString(), Cluster: null, stored)
        {
            CertificateHash = Plane.Identity!.Current.CertificateHash,
            ClusterName = Options.Node.ClusterName,
            Application = Application,
        };
        return NodeRows.DescribeReplica(unjoined, View, ClusterId, isLeaving: Lifecycle.ShutdownReason is not null);
    }

    /// <inheritdoc/>
    public void End(int exitCode, string why) => Lifecycle.End(exitCode, why);

    /// <summary>Creates the props of a service's keyed actors, whose constructor gets its parameters from the service provider.</summary>
    public Props CreateProps(ServiceDefinition service) =>
        KeyedMailbox.Use(
            Props.CreateBy(ActorStates.CreateProducer(service, _provider)).WithDispatcher(DirectExecutorConfigurator.Dispatcher));

    /// <summary>Creates the factory for the key handlers of a service.</summary>
    public IKeyHandlerFactory CreateHandlerFactory(ServiceDefinition service)
    {
        if (service.Type!.IsAssignableTo(typeof(KeyedActor)))
        {
            return ActorStates.CreateHandlerFactory(service, CreateProps(service), _provider);
        }

        var keys = _provider.GetRequiredService<StatefulKeys>();
        return service.Type == typeof(TopicService)
            ? new TopicService(keys, service.IsDurable)
            : keys.CreateFactory(service, _provider.GetRequiredService<TypedServiceSet>().Find(service.Name)!);
    }

    public void Dispose()
    {
        PoolWatch.Dispose();
        Services.Stop();
        _deadlines.Dispose();
        Router.Stop();
    }

    /// <summary>Beyond a full mesh, a stand-in can have a connection to this node, while this node has no link to it.</summary>
    private bool IsHeldElsewhere(string service, ulong position) =>
        Plane.StandAside.HasJustReturned || Links.IsHeld(service, position) || (Plane.States.IsRelaying && Plane.Statuses.IsHeld(service, position));

    private bool IsAbsent(NodeIdentity peer) =>
        Node.Safeguards.IsOn(Safeguard.StandInWhenAbsent) && (Links.IsAbsent(peer) ?? Plane.Leases.Removed.Contains(peer));

    private IEnumerable<CertificateExpiry> GetCertificates() => _provider.GetService<CertificateInventory>()?.Certificates ?? [];

    private bool Tick()
    {
        Router.EndOverdue();
        var now = Node.RequestClock.Monotonic();

        // Under light traffic, each request causes one fast tick, and postpones the next slow one.
        if (!Node.Busy.IsBusy || Interlocked.Increment(ref _ticks) % TicksPerSweep == 0 || now.Ticks - Volatile.Read(ref _sweptAt) >= IdleTick.Ticks)
        {
            Volatile.Write(ref _sweptAt, now.Ticks);
            Services.Sweep(now);
            _memory.Sweep(now);
        }

        if (Node.Busy.IsBusy && !HasRequests())
        {
            Node.Busy.TryEnd(HasRequests);
        }

        return false;
    }

    private bool HasRequests() => Router.InFlight > 0 || Services.HasRequests;

    private void OnPeerState(NodeIdentity peer, NodeState state)
    {
        if (Links.All.TryGetValue(peer, out var link))
        {
            link.ApplyPeerState();
        }

        if (state.Voters?.Voters.IsNewerThan(Voters.Voters) == true)
        {
            _ = Task.Run(() => Voters.Learn(state)); // Learn writes to disk, and this thread reads a connection
        }
    }

    private ServiceHost CreateHost(ServiceDefinition service, NodeSubstitutes? substitutes)
    {
        var waitLimit = service.MaxQueueWait is { } max ? new QueueWaitLimit(max, substitutes?.TestClock ?? Node.RequestClock) : null;
        var threads = waitLimit is not null && substitutes is null ? new ThreadQueue(waitLimit, ProcessThreads.Instance, Node.RequestClock) : null;
        return service.IsKeyed
            ? new KeyedHost(service, Options.Requests.MaxPayloadBytes, Node.RequestClock, _running, waitLimit)
            {
                Node = Node.Name,
                IsTyped = service.Type!.IsAssignableTo(typeof(ITypedHost)),
                Log = Node.ThrottledLog,
                Pool = substitutes?.Pool,
                Threads = threads,
                LacksProcessor = () => Node.LacksProcessor,
                Safeguards = Node.Safeguards,
                HasOwnFlowControl = service.Name == TopicKey.Service,
                KeyedServices = Math.Max(1, Options.Services.Count(other => other.IsKeyed)),
                AnswerWithoutActivation = service.IsDurable
                    ? (payload, slots) => KeyCalls.AnswerWithoutActivation(payload, slots, Pauses.HoldsMail(service.Name))
                    : null,
            }
            : new HandlerHost(
                service,
                handler: null, // set by ServiceFactory, because the handler's constructor may need this runtime
                Options.Requests.MaxPayloadBytes,
                Node.RequestClock,
                Node.Log,
                _running,
                waitLimit)
            {
                Node = Node.Name,
                Threads = threads,
                LacksProcessor = () => Node.LacksProcessor,
                IsTyped = service.Type!.IsAssignableTo(typeof(ITypedHost)),
                Safeguards = Node.Safeguards,
                Mailboxes = service.Mailboxes is { } keys
                    ? new((KeyedHost)CreateHost(keys, substitutes), static payload => KeyCalls.Classify(payload.Span) is not null, KeyCalls.Job)
                    : null,
            };
    }

    /// <summary>Returns the random seed, which differs between nodes, and stays the same when a node restarts.</summary>
    private static ulong ComputeSeed(NodeOptions node) => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes($"{node.Name}:{node.Port}"));

    private PausesAnswer ConfirmPauses() =>
        PausesAnswer.Create(_provider.GetRequiredService<PauseWatcher>(), Services, _provider.GetService<IPausableSteps>());

    private StoreAnswer DescribeStore() =>
        _provider.GetRequiredService<StoreHealth>().MayBeLost ? new(IsLost: true) : new(IsLost: false, TakesWrites: Connection.IsOpen);
}
