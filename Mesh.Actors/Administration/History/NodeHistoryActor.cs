using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>
/// Records the history of this node: a sample each second, and events as they are published. <c>/user/mesh/chronicle</c>.
/// </summary>
internal sealed class NodeHistoryActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Starvation comes in bursts: bursts closer together than this are reported as one.</summary>
    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(5);

    private readonly NodeContext _node;
    private readonly RequestRouter _router;
    private readonly ServiceHosts _services;
    private readonly Func<string> _underWay;
    private readonly NodeHistory _history;
    private readonly NodeLeases _leases;
    private readonly StateGossip _states;
    private readonly MembershipEvents _membership = new();
    private readonly Action<bool> _onLease;
    private readonly Action _onStates;
    private IReadOnlyDictionary<string, Ring>? _rings; // as last compared; null before the first view
    private MeshView? _comparedView;
    private TimeSpan? _ringsComparedAt;
    private MeshView _view = MeshView.Empty;
    private ImmutableArray<Alarm> _alarms = [];
    private bool _wasDraining;
    private bool _lostLease;
    private int _doubt = 1;
    private bool _isStarved; // as last reported

    /// <param name="node">The node's name and clock.</param>
    /// <param name="history">Where samples and events are kept.</param>
    /// <param name="leases">This node's lease.</param>
    /// <param name="states">The state that this node publishes to its peers.</param>
    /// <param name="router">Counts the requests of its callers.</param>
    /// <param name="services">Count the requests to its services.</param>
    /// <param name="underWay">Describes the requests that are queued or running on this node.</param>
    public NodeHistoryActor(
        NodeContext node,
        NodeHistory history,
        NodeLeases leases,
        StateGossip states,
        RequestRouter router,
        ServiceHosts services,
        Func<string> underWay)
    {
        (_node, _history, _leases, _states) = (node, history, leases, states);
        (_router, _services, _underWay) = (router, services, underWay);
        var self = Self;
        _onLease = holds => self.Tell(new LeaseIs(holds));
        _onStates = () => self.Tell(OwnStateChanged.Instance);

        Receive<Tick>(_ => OnTick());
        Receive<MeshView>(OnView);
        Receive<SuspicionChanged>(OnSuspicion);
        Receive<LocalHealthChanged>(OnDoubt);
        Receive<Calm>(_ => OnCalm());
        Receive<LeaseIs>(lease => OnLease(lease.Holds));
        Receive<OwnStateChanged>(_ => OnOwnState());
        Receive<AlarmsChanged>(alarms => OnAlarms(alarms.All));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => _node.Clock.Monotonic();

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(SuspicionChanged));
        Context.System.EventStream.Subscribe(Self, typeof(LocalHealthChanged));
        _leases.Own.Changed += _onLease;
        _states.Changed += _onStates;
        _history.AddTotals(NodeTotals.Of(_router, _services, Now));
        Timers.StartPeriodicTimer("tick", Tick.Instance, Interval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _leases.Own.Changed -= _onLease;
        _states.Changed -= _onStates;
    }

    private void OnTick()
    {
        _history.AddTotals(NodeTotals.Of(_router, _services, Now));
        RecordRingChanges();
    }

    private void OnView(MeshView view)
    {
        _view = view;
        _history.Departed = _history.Departed.Update(CurrentPeers.OnePerName(view.Members), Now);
        _history.Record(_membership.Update(view, Now));
        if (!(Now - _ringsComparedAt < Interval))
        {
            RecordRingChanges();
        }

        _history.NotifyChanged();
    }

    /// <summary>Runs at most once a second, so that many nodes that join together are reported as one change.</summary>
    private void RecordRingChanges()
    {
        if (_view.Self is not { Status: MemberStatus.Up or MemberStatus.Leaving })
        {
            return; // the rings that a joining or exiting node sees mean nothing to others
        }

        _ringsComparedAt = Now;
        if (ReferenceEquals(_view, _comparedView))
        {
            return;
        }

        _comparedView = _view;
        var before = _rings;
        _rings = _view.Services.ToDictionary(service => service.Key, service => service.Value.Ring, StringComparer.Ordinal);
        if (before is not null)
        {
            _history.Record(RingEvents.Between(before, _rings).Select(change => change with { Occurrence = IdentifyRing(change.Subject) }));
        }

        // A restart leads to the same ring as before, so the incarnations count too.
        string IdentifyRing(string service) => _view.Services.TryGetValue(service, out var view)
            ? FormattableString.Invariant($"{view.Ring.Digest:x}-{view.Members.Sum(member => (long)member.Incarnation):x}")
            : "";
    }

    private void OnSuspicion(SuspicionChanged changed)
    {
        _history.SetSuspect(changed.Node, changed.Suspicion.IsSuspect);
        var peer = CurrentPeers.OnePerName(_view.Members).FirstOrDefault(member => member.Name == changed.Node);
        if (peer is null || !DepartedMembers.IsLeaving(peer))
        {
            _history.Record(EventText.Of(changed) with { Occurrence = $"{peer?.Identity}" });
        }
    }

    private void OnDoubt(LocalHealthChanged changed)
    {
        var before = _doubt;
        _doubt = changed.Level;
        if (changed.Level > before)
        {
            _history.Starved = changed.Starved;
        }

        if (changed.Level == 1)
        {
            Timers.StartSingleTimer(Calm.Instance, Calm.Instance, CalmAfter);
            return;
        }

        Timers.Cancel(Calm.Instance);
        if (!_isStarved)
        {
            _isStarved = true;
            _history.Record(EventText.Starved(_node.Name, changed.Level, changed.Starved));
        }
    }

    private void OnCalm()
    {
        _isStarved = false;
        _history.Record(EventText.Calm(_node.Name));
    }

    private void OnLease(bool holds)
    {
        if (_lostLease || !holds) // the first grant is not an event
        {
            _lostLease = !holds;
            var lease = _leases.Own.StateAt(Now);
            _history.Record(EventText.Lease(_node.Name, holds, lease, _leases.Voters.Self != Quorum.None));
        }
    }

    private void OnOwnState()
    {
        if (_states.Own.Draining && !_wasDraining)
        {
            _wasDraining = true;
            _history.Record(EventText.Drains(_node.Name, _underWay()));
        }
    }

    private void OnAlarms(ImmutableArray<Alarm> alarms)
    {
        var before = _alarms;
        _alarms = alarms;
        _history.Record(
            before.Where(old => alarms.All(alarm => alarm.Text != old.Text)).Select(old => EventText.Of(old, isOver: true))
                .Concat(alarms.Where(alarm => before.All(old => old.Text != alarm.Text)).Select(alarm => EventText.Of(alarm, isOver: false))));
    }

    private sealed record LeaseIs(bool Holds) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed class Calm : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Calm Instance { get; } = new();
    }

    private sealed class OwnStateChanged : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static OwnStateChanged Instance { get; } = new();
    }

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Tick Instance { get; } = new();
    }
}
