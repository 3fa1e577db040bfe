using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>
/// Watches this node's lease, and ends the node if the lease is lost for too long. On a voter, publishes its fences.
/// <c>/user/mesh/lease</c>. Decides nothing: see <see cref="Lease"/>, <see cref="LeaseGrantor"/>, <see cref="FenceTable"/>.
/// </summary>
internal sealed class LeaseActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a voter's former incarnation may still run after its new one has been seen.</summary>
    private static readonly TimeSpan RestartOverlap = TimeSpan.FromSeconds(1);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly NodeContext _node;
    private readonly NodeLeases _leases;
    private readonly StateGossip _states;
    private readonly Action<int, string> _end;
    private readonly Action<ImmutableArray<Alarm>> _publish;
    private readonly VoterWatch _voters;
    private readonly Action<NodeIdentity, NodeState> _onStateReceived;
    private readonly TimeSpan _lapsesIn;
    private readonly LeaseLossTimer _lossTimer = new();
    private readonly PauseDetector _reportPauses = new(VoterWatch.MissingAfter / 2);
    private TimeSpan _reportsResumeAt = TimeSpan.MinValue;
    private Dictionary<NodeIdentity, int> _voterIndexes = []; // replaced as a whole, since connections read it
    private MeshView _view = MeshView.Empty;
    private TimeSpan? _upSince;
    private ImmutableArray<(HostPort Voter, HostPort? MovedTo)> _missing; // as published; default before that
    private Alarm? _joinBlock; // as published

    /// <param name="node">The node's clock and log.</param>
    /// <param name="leases">Its own lease, and those that it grants.</param>
    /// <param name="states">Publishes this node's fences, and receives those of other voters.</param>
    /// <param name="end">Ends this node with an exit code and a reason.</param>
    /// <param name="publish">Receives all alarms when they change.</param>
    public LeaseActor(
        NodeContext node, NodeLeases leases, StateGossip states, Action<int, string> end, Action<ImmutableArray<Alarm>> publish)
    {
        (_node, _leases, _states, _end, _publish) = (node, leases, states, end, publish);
        _voters = new VoterWatch(leases.Voters);
        _lapsesIn = LeaseGrantor.WindowOf(leases.Options) + RestartOverlap;
        _onStateReceived = OnStateReceived;

        Receive<CheckLease>(_ => OnCheckLease());
        Receive<PublishTick>(_ =>
        {
            PublishFences();
            ReportMissingVoters();
        });
        Receive<MeshView>(OnView);
        Receive<ClusterEvent.MemberRemoved>(OnRemoved);
        Receive<ThisActorSystemQuarantinedEvent>(OnQuarantined);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _states.NodeReceived += _onStateReceived;
        _leases.Own.Changed += OnLeaseChanged;
        _cluster.Subscribe(
            Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberRemoved));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        Timers.StartSingleTimer("check", CheckLease.Instance, CheckInterval);
        Timers.StartPeriodicTimer("publish", PublishTick.Instance, PublishInterval);
    }

    protected override void PostStop()
    {
        _states.NodeReceived -= _onStateReceived;
        _leases.Own.Changed -= OnLeaseChanged;
        _cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
    }

    /// <summary>Ignores systems that are not members: any that connects can claim a quarantine.</summary>
    private void OnQuarantined(ThisActorSystemQuarantinedEvent quarantined)
    {
        if (_view.Members.Any(member => member.Address == quarantined.RemoteAddress))
        {
            _end(ExitCode.Removed, $"{quarantined.RemoteAddress} has quarantined this node, and refuses all messages from this process. "
                + "The node must be restarted to join the cluster again.");
        }
    }

    private void OnCheckLease()
    {
        var (now, exitAfter) = (_node.Clock.Monotonic(), _leases.Options.ExitAfter);
        Timers.StartSingleTimer("check", CheckLease.Instance, _leases.Own.NextCheckIn(now, CheckInterval));
        var lost = _lossTimer.Advance(now, _leases.Own.Check(now, _upSince));
        if (lost < exitAfter)
        {
            return;
        }

        var silentVoters = SilentVoters();
        if (!_leases.Own.Holds(now)) // a grant may have arrived since the check
        {
            _end(
                ExitCode.Removed,
                $"this node has had no lease for {lost.TotalSeconds:0.0} s, because it cannot reach a quorum (a majority of the voters). "
                + $"The limit is {exitAfter.TotalSeconds:0.0} s (mesh.lease.exit-after). Voters that do not respond: {silentVoters}. "
                + "Check those voters and the network, and restart this node.");
        }
    }

    private void OnLeaseChanged(bool holds)
    {
        if (_leases.IsReplica)
        {
            return; // the lease of a replica is a formality that never ends
        }

        var state = _leases.Own.StateAt(_node.Clock.Monotonic());
        if (holds)
        {
            _node.Log.LeaseHeld(state.Answering, state.Voters);
        }
        else
        {
            _node.Log.LeaseLost(state.Answering, state.Voters, SilentVoters(), _leases.Options.ExitAfter);
        }
    }

    private string SilentVoters() => VoterText.List(_leases.Own.SilentAt(_node.Clock.Monotonic()), _node.Clock.GetUtcNow());

    /// <summary>Logs each voter that is missing, and raises an alarm until it is back: the next one may cost the majority.</summary>
    private void ReportMissingVoters()
    {
        if (_upSince is not { } upSince)
        {
            return;
        }

        var (now, time) = (_node.Clock.Monotonic(), _node.Clock.GetUtcNow());
        if (_reportPauses.Observe(now) > TimeSpan.Zero)
        {
            _reportsResumeAt = now + _leases.Options.Duration; // after a long pause, every voter looks missing until it has answered
        }

        if (now < _reportsResumeAt)
        {
            return;
        }

        var silent = _leases.Own.SilentAt(now).Select(voter => voter with { For = voter.For ?? now - upSince }).ToImmutableArray();
        var missing = _voters.Judge(silent, _view, out var returned);
        var state = _leases.Own.StateAt(now);
        foreach (var voter in missing.Where(voter => voter.IsNew))
        {
            _node.Log.VoterMissing(
                voter.Silent.Address,
                VoterText.Since(voter.Silent, time),
                state.Answering,
                state.Voters,
                _leases.Voters.Majority,
                VoterText.Advice(voter));
        }

        foreach (var voter in returned)
        {
            _node.Log.VoterBack(voter);
        }

        ImmutableArray<(HostPort, HostPort?)> found = [.. missing.Select(voter => (voter.Silent.Address, voter.MovedTo))];
        var joinBlock = JoinBlock.Judge(_view, _leases.Voters);
        if (_missing.IsDefault || !found.SequenceEqual(_missing) || joinBlock?.Text != _joinBlock?.Text)
        {
            (_missing, _joinBlock) = (found, joinBlock);
            _publish([.. joinBlock is null ? Array.Empty<Alarm>() : [joinBlock], .. missing.Select(voter => new Alarm(
                "voter-missing",
                voter.Name ?? voter.Silent.Address.ToString(),
                [voter.Name ?? voter.Silent.Address.ToString()],
                $"Voter {voter.Silent.Address} has been missing {VoterText.Since(voter.Silent, time)}. {VoterText.Advice(voter)}"))]);
        }
    }

    private void OnView(MeshView view)
    {
        var now = _node.Clock.Monotonic();
        var (before, known) = (_voterIndexes, _view.Members.Select(member => member.Identity).ToHashSet());
        var indexes = view.Members
            .Where(member => _leases.Voters.IndexOf(member.Address) != Quorum.None)
            .ToDictionary(member => member.Identity, member => _leases.Voters.IndexOf(member.Address));
        Volatile.Write(ref _voterIndexes, indexes);
        _view = view;
        _upSince ??= view.Self?.Status == MemberStatus.Up ? now : null;
        foreach (var (voter, index) in indexes.Where(voter => !before.ContainsKey(voter.Key)))
        {
            if (!known.Contains(voter)) // otherwise an existing member has become a voter
            {
                _leases.Fences.ResetVoter(index, _leases.Removed.All, view.Members.Select(member => member.Identity), _lapsesIn, now);
            }

            if (_states.NodeOf(voter) is { } received)
            {
                OnStateReceived(voter, received.State.Aged(now - received.At)); // without a full mesh, it is not sent again
            }
        }

        _leases.Grants.ApplyView(view, now);
        PublishFences();
    }

    private void OnRemoved(ClusterEvent.MemberRemoved removed)
    {
        // When this node's own cluster extension stops, it reports all members as removed. Those
        // that were Down or Exiting are really gone.
        if (_cluster.IsTerminated && removed.PreviousStatus is not (MemberStatus.Down or MemberStatus.Exiting))
        {
            return;
        }

        var node = MemberRoles.Read(removed.Member, reachable: false).Identity;
        var now = _node.Clock.Monotonic();
        _leases.Removed.Add(node);
        if (removed.PreviousStatus != MemberStatus.Down || node != _view.Self?.Identity) // it may still work: see LeaseGrantor.ApplyView
        {
            _leases.Grants.Fence(node, now);
        }

        foreach (var index in StartingVoters(node))
        {
            _leases.Fences.Add(index, new Fence(node, _lapsesIn), now);
        }

        PublishFences();
    }

    /// <summary>
    /// Returns the indexes of voters that are not Up yet: their current incarnations have granted nothing. One gossip message can
    /// contain a removal and the join of such a voter, and the join is then reported first.
    /// </summary>
    private IEnumerable<int> StartingVoters(NodeIdentity removed) => _view.Members
        .Where(member => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp && member.Identity != removed)
        .Select(member => _leases.Voters.IndexOf(member.Address))
        .Where(index => index != Quorum.None);

    /// <summary>
    /// Publishes the incarnations that this voter will never grant a lease again, and applies the fences to this node itself. Once the
    /// voters have changed, all nodes publish their fences: a node that learns the new list from a peer also adopts that peer's fences.
    /// </summary>
    private void PublishFences()
    {
        var voters = _leases.Voters.Now;
        if (voters.Self == Quorum.None && voters.List.Number == 0)
        {
            return;
        }

        var now = _node.Clock.Monotonic();
        var fences = _leases.Grants.FencesAt(now);
        foreach (var fence in voters.Self == Quorum.None ? [] : fences)
        {
            _leases.Fences.Add(voters.Self, fence, now);
        }

        _states.Publish(own => own.Fences.IsEmpty && fences.IsEmpty ? own : own with { Fences = fences });
    }

    /// <summary>Runs on the thread of a connection.</summary>
    private void OnStateReceived(NodeIdentity peer, NodeState state)
    {
        if (!state.Fences.IsEmpty && Volatile.Read(ref _voterIndexes).TryGetValue(peer, out var voter) && _leases.CountsFencesOf(state))
        {
            var now = _node.Clock.Monotonic();
            foreach (var fence in state.Fences)
            {
                _leases.Fences.Add(voter, fence, now);
            }
        }
    }

    private sealed class CheckLease : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static CheckLease Instance { get; } = new();
    }

    private sealed class PublishTick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static PublishTick Instance { get; } = new();
    }
}
