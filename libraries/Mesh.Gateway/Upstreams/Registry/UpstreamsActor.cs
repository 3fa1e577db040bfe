using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Event;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>
/// Keeps the upstreams: the entries that nodes declare or register in the distributed data, the routes built from them, and the
/// probes. The decisions are made by <see cref="UpstreamCatalog"/>, <see cref="RouteBuilder"/> and <see cref="InstanceMonitor"/>.
/// </summary>
internal sealed class UpstreamsActor : ReceiveActor, IWithTimers
{
    private readonly NodeContext _node;
    private readonly NameResolver _resolver;
    private readonly Func<MeshView> _view;
    private readonly Func<int> _localHealth;
    private readonly UpstreamRegistry _registry;
    private readonly RouteBuilder _builder;
    private readonly ProbeScheduler _probes;
    private readonly ProbeAssignments _assignments;
    private readonly RegistrationExpiry _timeToLives = new();
    private readonly PauseDetector _pauses = new(TimeSpan.FromSeconds(1));
    private readonly PublishDelay _publishDelay = new();
    private readonly Dictionary<string, IImmutableDictionary<string, UpstreamEntry>> _buckets = [];
    private readonly InstanceSuspicionLogger _suspicionReporter;
    private readonly IActorRef _replicator;
    private readonly EntryWriter _writer;
    private readonly EntryUpkeep _upkeep;
    private ImmutableHashSet<string> _nodes;
    private ImmutableHashSet<string> _nodesUp;
    private Probers _probers;
    private SuspectVotes _suspectVotes = SuspectVotes.None;
    private ImmutableArray<string> _conflicts = [];
    private UpstreamCatalog _catalog;
    private Config _settings;
    private IActorRef _names = ActorRefs.Nobody;
    private IActorRef _catchUp = ActorRefs.Nobody;

    /// <param name="node">The node's name, clock and log.</param>
    /// <param name="options">The settings for routing and probes.</param>
    /// <param name="registry">Where the upstreams and their routes are published.</param>
    /// <param name="replicator">Holds the entries of all nodes.</param>
    /// <param name="prober">Sends probes to instances.</param>
    /// <param name="view">Returns the cluster as this node currently sees it.</param>
    /// <param name="doubt">Returns this node's local health factor; 1 is healthy.</param>
    public UpstreamsActor(
        NodeContext node,
        UpstreamRoutingOptions options,
        UpstreamRegistry registry,
        IActorRef replicator,
        IInstanceProber prober,
        Func<MeshView> view,
        Func<int> doubt)
    {
        (_node, _registry, _view, _localHealth) = (node, registry, view, doubt);
        _resolver = new NameResolver(options.Http);
        _settings = registry.Declared.Settings;
        _catalog = new UpstreamCatalog((name, written) => UpstreamReader.CreateDefinition(written, name, registry.Declared.Settings));
        _builder = new RouteBuilder(options, node.Seed, node.Clock);
        _probes = new ProbeScheduler(prober, options.Http.MaxProbes, new Random((int)node.Seed));
        _assignments = new ProbeAssignments(node.Name);
        _suspicionReporter = new InstanceSuspicionLogger(node.Log, node.ThrottledLog);
        _nodes = _nodesUp = [node.Name];
        _probers = new Probers(_nodes, node.Name);
        _replicator = replicator;
        _writer = new EntryWriter(node.Name, Cluster.Get(Context.System), _replicator, _buckets);
        _upkeep = new EntryUpkeep(node.Name, _writer);

        Receive<Changed>(OnChanged);
        Receive<MeshView>(OnView);
        Receive<Change>(change => _writer.Begin(change, Sender, _nodes, _registry.View));
        Receive<DeclareAll>(_ => OnDeclare());
        Receive<Publish>(_ => OnPublish());
        Receive<Tick>(_ => OnTick());
        Receive<IUpdateResponse>(_writer.OnUpdated);
        Receive<CatchUpActor.Done>(_ => OnCaughtUp());
        Receive<IGetResponse>(OnRead);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        foreach (var bucket in EntryBuckets.All)
        {
            _replicator.Tell(Dsl.Subscribe(bucket, Self));
        }

        _names = Context.ActorOf(ActorProps.Create(() => new DnsResolverActor(_node, () => _registry.View, _resolver, _replicator)), "names");
        _catchUp = Context.ActorOf(ActorProps.Create(() => new CatchUpActor(_replicator)), "catch-up");
        _registry.Attach(Self);
        OnDeclare();
        OnView(_view()); // after a restart the view exists already
    }

    private void OnChanged(Changed changed)
    {
        _buckets[changed.Key.Id] = ((LWWDictionary<string, UpstreamEntry>)changed.Data).Entries;
        PublishSoon();
    }

    private void OnView(MeshView view)
    {
        _nodes = [.. view.Members.Select(member => member.Name), _node.Name];
        _nodesUp =
            [.. view.Members.Where(member => member.Status == MemberStatus.Up && member.Reachable).Select(member => member.Name), _node.Name];
        _catchUp.Tell(view);
        PublishSoon();
    }

    /// <summary>Reads from the replicator once more: it answers after it has delivered all changes that it knows.</summary>
    private void OnCaughtUp()
    {
        _catchUp = ActorRefs.Nobody;
        _replicator.Tell(FlushChanges.Instance);
        _replicator.Tell(Dsl.Get(EntryBuckets.All.First(), ReadLocal.Instance));
    }

    private void OnRead(IGetResponse response)
    {
        if (response.Request is PendingChange confirmed)
        {
            _writer.Confirm(confirmed);
            PublishSoon();
            return;
        }

        OnPublish();
        _registry.IsLoaded = true;
    }

    private void OnDeclare()
    {
        var declaration = _registry.Declared;
        if (declaration.Settings != _settings)
        {
            _settings = declaration.Settings; // the defaults may have changed
            _catalog = new UpstreamCatalog((name, written) => UpstreamReader.CreateDefinition(written, name, declaration.Settings));
            PublishSoon();
        }

        var declared = declaration.Sections
            .SelectMany(section => section.Entries)
            .ToImmutableDictionary(entry => EntryKey.Declared(_node.Name, entry.Key), entry => entry.Value)
            .Add(EntryKey.Gateway(_node.Name), _registry.OwnGateway ?? GatewayEntry.Unknown);
        _upkeep.Declare(declared);
    }

    private void PublishSoon()
    {
        if (!Timers.IsTimerActive("publish"))
        {
            Timers.StartSingleTimer("publish", Publish.Instance, _publishDelay.Current);
        }
    }

    private void OnPublish()
    {
        var began = _node.Clock.Monotonic();
        var entries = _buckets.Values.SelectMany(bucket => bucket).ToArray();
        _timeToLives.Update(entries, _node.Clock.Monotonic());
        ChooseProbers();
        RepairEntries(entries);
        var valid = entries.Where(entry => NodeEntries.NodeOf(entry) is not { } node || _nodes.Contains(node)).ToArray();
        _registry.Gateways = valid.Select(entry => entry.Value).OfType<GatewayEntry>();
        _suspectVotes = new SuspectVotes(valid
            .Where(entry => entry.Value is SuspectsEntry)
            .ToFrozenDictionary(entry => entry.Key, entry => ((SuspectsEntry)entry.Value).Instances.ToFrozenSet()));
        _registry.View = _catalog.Merge(valid.Where(entry => !_timeToLives.IsExpired(entry.Key)), _nodes);
        var table = _builder.Build(_registry.View);
        _probes.Watch(_assignments.Assign(table, _probers));
        _registry.Table = table;
        LogConflicts(_registry.View.Conflicts);
        _names.Tell(DnsResolverActor.UpstreamsChanged.Instance);
        if (HasPeriodicWork(entries.Select(entry => entry.Value)) && !Timers.IsTimerActive("tick"))
        {
            Timers.StartPeriodicTimer("tick", Tick.Instance, InstanceMonitor.EvaluationInterval);
        }

        _publishDelay.RecordRebuild(_node.Clock.Monotonic() - began);
        _writer.AnswerConfirmed();
    }

    /// <summary>
    /// Excludes nodes without a gateway, which neither probe nor resolve. Until the catch-up is complete, it is unknown which nodes have one.
    /// </summary>
    private void ChooseProbers()
    {
        var nodes = _catchUp.IsNobody() ? [.. _nodesUp.Where(_writer.IsKeeper)] : _nodesUp;
        if (!nodes.SetEquals(_probers.Nodes))
        {
            _probers = new Probers(nodes, _node.Name);
            _names.Tell(_probers);
        }
    }

    private void RepairEntries(KeyValuePair<string, UpstreamEntry>[] entries)
    {
        _upkeep.RepairOwn(entries, isCaughtUp: _catchUp.IsNobody());
        _upkeep.RemoveFormer(entries, _nodes, _probers, _node.Clock.Monotonic());
        if (_upkeep.HasFormerNodes && !Timers.IsTimerActive("former-nodes"))
        {
            Timers.StartSingleTimer("former-nodes", Publish.Instance, NodeEntries.GracePeriod); // a quiet cluster has no other cause
        }
    }

    /// <summary>
    /// Whether there is periodic work: a node without upstreams has only the entries that nodes publish about themselves.
    /// </summary>
    private bool HasPeriodicWork(IEnumerable<UpstreamEntry> entries) =>
        !_upkeep.Suspects.Instances.IsEmpty || entries.Any(entry => entry is not (GatewayEntry or SuspectsEntry));

    private void OnTick()
    {
        if (!HasPeriodicWork(_buckets.Values.SelectMany(bucket => bucket.Values)))
        {
            Timers.Cancel("tick");
        }

        var now = _node.Clock.Monotonic();
        _upkeep.Publish(new SuspectsEntry(_probes.Evaluate(now, _suspectVotes, _localHealth())));
        _registry.Table = _builder.Refresh(_registry.Table);
        _suspicionReporter.Report(_registry.Table);
        _timeToLives.ExcludePause(_pauses.Observe(now), now);
        if (_timeToLives.Expire(now) is not { IsEmpty: false } over)
        {
            return;
        }

        foreach (var key in over.Where(_probers.IsFirst))
        {
            _writer.Remove(key);
        }

        PublishSoon();
    }

    private void LogConflicts(ImmutableArray<string> conflicts)
    {
        foreach (var conflict in conflicts.Except(_conflicts))
        {
            _node.Log.UpstreamsInConflict(conflict);
        }

        _conflicts = conflicts;
    }

    /// <summary>Requests changes; answered with a <see cref="ChangeResult"/>. See <see cref="UpstreamRegistry.ChangeAsync"/>.</summary>
    internal sealed record Change(ImmutableArray<UpstreamChange> Changes, bool IsHeartbeat) : INoSerializationVerificationNeeded;

    /// <summary>What this node declares may have changed.</summary>
    internal sealed class DeclareAll : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static DeclareAll Instance { get; } = new();
    }

    private sealed class Publish : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Publish Instance { get; } = new();
    }

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Instance { get; } = new();
    }
}
