using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Akka.Event;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>
/// Resolves the DNS names that this node is responsible for, and shares the results with all nodes in the distributed data. The
/// decisions are made by <see cref="DnsScheduler"/> and <see cref="DnsAnswer"/>.
/// </summary>
internal sealed class DnsResolverActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan OrphanTimeout = TimeSpan.FromMinutes(1);

    private readonly NodeContext _node;
    private readonly Func<UpstreamView> _upstreams;
    private readonly NameResolver _resolver;
    private readonly IActorRef _replicator;
    private readonly DnsScheduler _rounds;
    private readonly OrphanedEntries _orphans = new(OrphanTimeout);
    private readonly Dictionary<string, IImmutableDictionary<string, UpstreamEntry>> _buckets = [];
    private readonly ILogger _log;
    private UpstreamView? _view; // as last read; null to read it again
    private Probers _nodes;

    public DnsResolverActor(NodeContext node, Func<UpstreamView> upstreams, NameResolver resolver, IActorRef replicator)
    {
        (_node, _upstreams, _resolver, _replicator, _log) = (node, upstreams, resolver, replicator, node.Log);
        _rounds = new DnsScheduler(new Random((int)node.Seed));
        _nodes = new Probers([node.Name], node.Name);

        Receive<Changed>(changed =>
        {
            _buckets[changed.Key.Id] = ((LWWDictionary<string, UpstreamEntry>)changed.Data).Entries;
            ReloadOnNextTick();
        });
        Receive<Probers>(nodes =>
        {
            _nodes = nodes;
            ReloadOnNextTick();
        });
        Receive<UpstreamsChanged>(_ => ReloadOnNextTick());
        Receive<Tick>(_ => OnTick());
        Receive<Ended>(OnEnded);
        Receive<IUpdateResponse>(_ => { }); // a failed update is repeated after the next query
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        foreach (var bucket in EntryBuckets.Resolved)
        {
            _replicator.Tell(Dsl.Subscribe(bucket, Self));
        }
    }

    /// <summary>Makes the next tick read the upstreams again.</summary>
    private void ReloadOnNextTick()
    {
        _view = null;
        if (!Timers.IsTimerActive("tick"))
        {
            Timers.StartPeriodicTimer("tick", Tick.Instance, InstanceMonitor.EvaluationInterval);
        }
    }

    private void OnTick()
    {
        var now = _node.Clock.Monotonic();
        if (_upstreams() is var view && !ReferenceEquals(view, _view))
        {
            Watch(view, now);
        }

        foreach (var watched in _rounds.TakeDue(now))
        {
            _resolver.ResolveAsync(watched.Name).PipeTo(
                Self,
                success: answer => new Ended(watched, answer),
                failure: fault => new Ended(watched, DnsAnswer.Failed(fault.Message)));
        }

        foreach (var key in _orphans.Expired(now).Where(_nodes.IsFirst))
        {
            Put(key, null);
        }

        if (_rounds.IsEmpty && _orphans.IsEmpty)
        {
            Timers.Cancel("tick");
        }
    }

    /// <summary>
    /// Schedules the names that this node is responsible for, and finds the entries of names that no upstream has.
    /// </summary>
    private void Watch(UpstreamView view, TimeSpan now)
    {
        _view = view;
        var names = view.ByName.Values
            .SelectMany(upstream => upstream.Names, (upstream, name) => new WatchedName(upstream.Definition.Name, name.Name))
            .ToArray();
        _rounds.Watch(names.Where(name => _nodes.IsFirst(KeyOf(name))), now);

        var wanted = names.SelectMany(name => new[] { KeyOf(name), FaultKeyOf(name) }).ToHashSet();
        _orphans.Update(_buckets.Values.SelectMany(bucket => bucket.Keys).Where(key => !wanted.Contains(key)), now);
    }

    private void OnEnded(Ended ended)
    {
        var (watched, answer) = ended;
        var change = _rounds.QueryEnded(watched, answer, _node.Clock.Monotonic());
        if (change == DnsChange.Unwanted)
        {
            return;
        }

        var (service, name, node) = (watched.Service, watched.Name.ToString(), _node.Name);
        if (!answer.Servers.IsEmpty)
        {
            var known = Find<ResolvedEntry>(KeyOf(watched))?.Servers ?? [];
            Put(KeyOf(watched), new ResolvedEntry(service, name, node, answer.MergeInto(known)));
        }

        Put(FaultKeyOf(watched), answer.Fault is { } fault ? new UnresolvedEntry(service, name, node, fault) : null);
        LogChange(watched, change, answer.Fault);
    }

    private void LogChange(WatchedName watched, DnsChange change, string? fault)
    {
        switch (change)
        {
            case DnsChange.Lost:
                _log.NameLost(watched.Name, watched.Service, fault);
                break;
            case DnsChange.FoundAgain:
                _log.NameFound(watched.Name, watched.Service);
                break;
            default:
                break;
        }
    }

    /// <summary>Stores an entry for all nodes, unless it is unchanged; null removes it.</summary>
    private void Put(string key, UpstreamEntry? entry)
    {
        var known = Find<UpstreamEntry>(key);
        if (Equals(known, entry))
        {
            return;
        }

        var bucket = EntryBuckets.OfResolved(key);
        if (entry is not null && _buckets.GetValueOrDefault(bucket.Id) is { } others && !EntryBuckets.HasRoom(others, key, entry))
        {
            _log.NoRoomForNames(key);
            return;
        }

        var cluster = Cluster.Get(Context.System);
        _replicator.Tell(Dsl.Update(
            bucket,
            LWWDictionary<string, UpstreamEntry>.Empty,
            WriteLocal.Instance,
            dictionary => entry is not null ? dictionary.SetItem(cluster, key, entry)
                : dictionary.ContainsKey(key) ? dictionary.Remove(cluster, key)
                : dictionary));
    }

    private T? Find<T>(string key)
        where T : UpstreamEntry =>
        _buckets.GetValueOrDefault(EntryBuckets.OfResolved(key).Id)?.GetValueOrDefault(key) as T;

    private static string KeyOf(WatchedName watched) => EntryKey.Resolved(watched.Service, watched.Name.ToString());

    private static string FaultKeyOf(WatchedName watched) => EntryKey.Unresolved(watched.Service, watched.Name.ToString());

    private sealed record Ended(WatchedName Name, DnsAnswer Answer) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>The upstreams have changed.</summary>
    internal sealed class UpstreamsChanged : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static UpstreamsChanged Instance { get; } = new();
    }

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Instance { get; } = new();
    }
}
