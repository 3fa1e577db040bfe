using Akka.Actor;
using Akka.Cluster;
using Akka.Coordination;

namespace Mesh.Membership;

/// <summary>
/// Keeps the largest side of a network partition in replica mode. Akka's resolver acquires this lease before it downs the other side, and
/// downs its own side if that fails. Created by Akka.
/// </summary>
internal sealed class LargestSideLease(LeaseSettings settings, ExtendedActorSystem system) : Akka.Coordination.Lease(settings)
{
    public override bool CheckLease() => Decide() == true;

    /// <summary>Never completes while the table is not settled. <see cref="ReplicaDowningActor"/> then replaces the resolver.</summary>
    public override Task<bool> Acquire() => Decide() is { } isLargest ? Task.FromResult(isLargest) : AbandonAsync();

    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

    public override Task<bool> Release() => Task.FromResult(true);

    private Task<bool> AbandonAsync()
    {
        system.EventStream.Publish(ReplicaDowningActor.DecisionAbandoned.Instance);
        return new TaskCompletionSource<bool>().Task;
    }

    private bool? Decide()
    {
        if (system.Settings.Setup.Get<ReplicaSetup>().Value.Directory.Settled is not { } listing)
        {
            return null;
        }

        // A member that only some nodes cannot reach has still seen the latest gossip, so it is on this side.
        var state = Cluster.Get(system).State;
        var here = state.Members.Where(member => !state.Unreachable.Contains(member) || state.SeenBy.Contains(member.Address));
        return Sides.IsOnLargestSide(listing, [.. here.Select(member => MemberRoles.Read(member, reachable: true))]);
    }
}
