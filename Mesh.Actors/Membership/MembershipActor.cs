using System.Collections.Frozen;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Turns Akka's cluster events into a sequence of <see cref="MeshView"/>s, and publishes each.</summary>
internal sealed class MembershipActor : ReceiveActor
{
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly Quorum _voters;
    private readonly Action _onVotersChanged;
    private readonly Action<MeshView> _publish;
    private readonly ILogger _log;
    private MembershipState _state;

    public MembershipActor(int pointsPerWeight, Quorum voters, Action<MeshView> publish, ILogger log)
    {
        _voters = voters;
        _publish = publish;
        _log = log;
        _state = MembershipState.Of(_cluster.SelfUniqueAddress, pointsPerWeight);
        var self = Self;
        _onVotersChanged = () => self.Tell(VotersChanged.Instance);

        Receive<ClusterEvent.CurrentClusterState>(OnSnapshot);
        Receive<ClusterEvent.MemberRemoved>(change =>
        {
            if (_cluster.IsTerminated)
            {
                return; // when this node's own cluster extension stops, it reports all members as removed
            }

            var gone = MemberRoles.Read(change.Member, false);
            _log.MemberRemoved(
                gone.Name,
                gone.Address,
                change.PreviousStatus == MemberStatus.Down ? "the node was marked as Down" : "the node left gracefully");
            Become(_state.Without(change.Member.UniqueAddress));
        });
        Receive<ClusterEvent.IMemberEvent>(change => OnChange(change.Member));
        Receive<ClusterEvent.UnreachableMember>(change => OnReachability(change.Member, false));
        Receive<ClusterEvent.ReachableMember>(change => OnReachability(change.Member, true));
        Receive<VotersChanged>(_ => Become(_state.Members.Values.Aggregate(_state, (state, member) => state.With(WithVote(member)))));
        Receive<ClusterEvent.LeaderChanged>(change => Become(_state.WithLeader(change.Leader)));
    }

    protected override void PreStart()
    {
        _voters.Changed += _onVotersChanged;
        _cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent),
            typeof(ClusterEvent.LeaderChanged));
    }

    protected override void PostStop()
    {
        _voters.Changed -= _onVotersChanged;
        _cluster.Unsubscribe(Self);
    }

    /// <summary>Once the voters have changed, a member's role shows only whether it was one when it started.</summary>
    private MeshMember WithVote(MeshMember member) =>
        _voters.List.Number == 0 ? member : member with { Voter = _voters.IndexOf(member.Address) != Quorum.None };

    private void OnSnapshot(ClusterEvent.CurrentClusterState snapshot)
    {
        var state = MembershipState.Of(_cluster.SelfUniqueAddress, _state.PointsPerWeight).WithLeader(snapshot.Leader);
        foreach (var member in snapshot.Members)
        {
            state = state.With(WithVote(MemberRoles.Read(member, !snapshot.Unreachable.Contains(member))));
        }

        Become(state with { View = _state.View });
    }

    private void OnChange(Member member)
    {
        var known = _state.Members.GetValueOrDefault(member.UniqueAddress);
        var now = WithVote(known is null ? MemberRoles.Read(member, reachable: true) : known with { Status = member.Status });
        if (known?.Status != now.Status && now.Status == MemberStatus.Down)
        {
            _log.MemberDowned(now.Name, now.Address, DownReason.Of(now, _state.Members.Values, _voters.Addresses));
        }
        else if (known?.Status != now.Status)
        {
            _log.MemberChanged(now.Name, now.Address, now.Status);
        }

        Become(_state.With(now));
    }

    private void OnReachability(Member member, bool reachable)
    {
        var name = MemberRoles.Read(member, reachable).Name;
        if (reachable)
        {
            _log.MemberReachable(name);
        }
        else
        {
            _log.MemberUnreachable(name);
        }

        Become(_state.WithReachability(member.UniqueAddress, reachable));
    }

    private void Become(MembershipState state)
    {
        var before = _state.View.Services;
        _state = state.Refreshed();
        if (_state.View.Self is { Status: not MemberStatus.Exiting })
        {
            LogNewRings(before);
        }

        _publish(_state.View);
    }

    /// <summary>Logs one line for each new ring, with all services that use it.</summary>
    private void LogNewRings(FrozenDictionary<string, ServiceView> before)
    {
        var changed = _state.View.Services.Values
            .Where(service => before.GetValueOrDefault(service.Name)?.Ring.Digest != service.Ring.Digest);
        foreach (var alike in changed.GroupBy(
            service => (service.Ring.Digest, service.RingVersion, Before: before.GetValueOrDefault(service.Name)?.Ring)))
        {
            var first = alike.First();
            _log.RingChanged(
                alike.Key.Digest.ToString("x16", CultureInfo.InvariantCulture),
                string.Join(", ", alike.Select(service => service.Name).Order(StringComparer.Ordinal)),
                alike.Key.RingVersion,
                RingChange.Members(first.Ring),
                RingChange.Moves(alike.Key.Before, first.Ring));
        }
    }

    private sealed class VotersChanged : INoSerializationVerificationNeeded
    {
        public static VotersChanged Instance { get; } = new();
    }
}
