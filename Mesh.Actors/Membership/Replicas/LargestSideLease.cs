using Akka.Actor;
using Akka.Cluster;
using Akka.Coordination;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Keeps the largest side of a network partition in replica mode. Akka's resolver acquires this lease before it downs the other side, and
/// downs its own side if that fails. Created by Akka, once for each actor system.
/// </summary>
internal sealed class LargestSideLease(LeaseSettings settings, ExtendedActorSystem system) : Akka.Coordination.Lease(settings)
{
    private RemovalDelay? _delay;

    /// <summary>Returns false, so that the resolver calls <see cref="Acquire()"/> for each decision.</summary>
    public override bool CheckLease() => false;

    /// <summary>
    /// Never completes if the table is not settled, or if the decision is postponed. <see cref="ReplicaDowningActor"/> then replaces the
    /// resolver.
    /// </summary>
    public override Task<bool> Acquire()
    {
        var setup = system.Settings.Setup.Get<ReplicaSetup>().Value;
        var node = setup.Node;
        if (setup.Directory.Settled is not { } listing)
        {
            return AbandonAsync();
        }

        var state = Cluster.Get(system).State;
        MeshMember[] members = [.. state.Members.Select(member => MemberRoles.Read(member, !state.Unreachable.Contains(member)))];
        MeshMember[] unreachable = [.. members.Where(member => !member.Reachable)];
        var stableAfter = system.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after");
        _delay ??= new(stableAfter, node.Safeguards);
        if (RemovalDelay.IsAnyRunning(listing, unreachable, HasSeenGossip) && _delay.TryPostpone(node.Clock.Monotonic()))
        {
            node.Log.RemovalPostponed(stableAfter.TotalSeconds, string.Join(", ", unreachable.Select(member => member.Name)));
            return AbandonAsync();
        }

        // A member that only some nodes cannot reach has still seen the latest gossip, so it is on this side.
        return Task.FromResult(Sides.IsOnLargestSide(listing, [.. members.Where(member => member.Reachable || HasSeenGossip(member))]));

        bool HasSeenGossip(MeshMember member) => state.SeenBy.Contains(member.Address);
    }

    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

    public override Task<bool> Release() => Task.FromResult(true);

    private Task<bool> AbandonAsync()
    {
        system.EventStream.Publish(ReplicaDowningActor.DecisionAbandoned.Instance);
        return new TaskCompletionSource<bool>().Task;
    }
}
