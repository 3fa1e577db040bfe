using Akka.Actor;
using Akka.Cluster;
using Mesh.Telemetry;
using AkkaCluster = Akka.Cluster.Cluster;

namespace Mesh.Administration;

/// <summary>Writes the members and their changes to a feed. <c>/user/pbm-cluster-tail-…</c>.</summary>
internal sealed class MemberFeedActor : ReceiveActor
{
    private readonly HashSet<UniqueAddress> _unreachable = [];
    private readonly Feed<MemberEvent> _feed;
    private readonly TimeProvider _clock;

    public MemberFeedActor(Feed<MemberEvent> feed, TimeProvider clock)
    {
        _feed = feed;
        _clock = clock;
        Receive<ClusterEvent.CurrentClusterState>(OnState);
        Receive<ClusterEvent.IMemberEvent>(changed => OnChange(changed.Member));
        Receive<ClusterEvent.UnreachableMember>(lost =>
        {
            _unreachable.Add(lost.Member.UniqueAddress);
            Publish("unreachable", lost.Member);
        });
        Receive<ClusterEvent.ReachableMember>(found =>
        {
            _unreachable.Remove(found.Member.UniqueAddress);
            Publish("reachable", found.Member);
        });
    }

    protected override void PreStart() => AkkaCluster.Get(Context.System).Subscribe(
        Self,
        ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot,
        typeof(ClusterEvent.IMemberEvent),
        typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop() => AkkaCluster.Get(Context.System).Unsubscribe(Self);

    private void OnState(ClusterEvent.CurrentClusterState state)
    {
        _unreachable.UnionWith(state.Unreachable.Select(member => member.UniqueAddress));
        foreach (var member in state.Members)
        {
            Publish("present", member);
        }
    }

    private void OnChange(Member member)
    {
        if (member.Status == MemberStatus.Removed)
        {
            _unreachable.Remove(member.UniqueAddress);
        }

        Publish(MemberLine.StatusOf(member), member);
    }

    private void Publish(string what, Member member) =>
        _feed.Offer(new(_clock.GetUtcNow(), what, member, _unreachable.Contains(member.UniqueAddress)));
}
