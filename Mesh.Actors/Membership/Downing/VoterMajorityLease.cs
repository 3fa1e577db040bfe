using Akka.Actor;
using Akka.Cluster;
using Akka.Coordination;

namespace Mesh.Membership;

/// <summary>
/// Keeps the side of a partition that has a majority of the voters. Akka's resolver acquires this lease before it downs the other side, and
/// downs its own side if that fails. Created by Akka.
/// </summary>
internal sealed class VoterMajorityLease(LeaseSettings settings, ExtendedActorSystem system) : Akka.Coordination.Lease(settings)
{
    public override bool CheckLease()
    {
        var state = Cluster.Get(system).State;
        return system.Settings.Setup.Get<VoterSetup>() is { HasValue: true } setup
            && HasMajority(setup.Value.Voters.List, state.Members.Select(member => (
                member.Address,
                member.Status,
                // A member that only some nodes can't reach has still seen the latest gossip, so it is on this side.
                !state.Unreachable.Contains(member) || state.SeenBy.Contains(member.Address))));
    }

    public override Task<bool> Acquire() => Task.FromResult(CheckLease());

    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

    public override Task<bool> Release() => Task.FromResult(true);

    /// <summary>Whether a majority of the voters is on this side.</summary>
    /// <param name="voters">The voters.</param>
    /// <param name="members">All members; those that join or are gone don't count.</param>
    internal static bool HasMajority(VoterList voters, IEnumerable<(Address Address, MemberStatus Status, bool IsHere)> members) =>
        voters.HasMajorityIn(members
            .Where(member => member.IsHere && member.Status is MemberStatus.Up or MemberStatus.Leaving)
            .Select(member => Voters.AddressOf(member.Address)));
}
