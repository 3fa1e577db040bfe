using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Observes a replica for the <see cref="StandAsideTransition"/>, and carries out each step. Thread-safe, and needs no pool thread.</summary>
internal sealed class StandAsideCoordinator(IStandAsideNode node, StandAsideTransition transition)
{
    /// <summary>How long this replica's connection to a peer must have failed before the peers are told.</summary>
    /// <remarks>With the wait for a check, this is less than the 1.5 s after which two replicas that are cut off would stand in for each other.</remarks>
    private static readonly TimeSpan ReportUnreachedAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private StandAsideState _state = new();

    /// <summary>Runs one check. Call it every <see cref="PoolHealth.CheckInterval"/>.</summary>
    public void Check(PoolHealth pool, bool isExiting) => Apply(new StandAsideEvent.Checked(pool, node.GetStoreCheck(), ListUnreached(), isExiting));

    /// <returns>See <see cref="StandAsideState.MayDrainStopKeys"/>.</returns>
    public bool OnDraining(bool mayGiveUp) => Apply(new StandAsideEvent.Draining(mayGiveUp)).MayDrainStopKeys;

    /// <summary>Call it after the peer's link has applied the new status. A peer that has returned then learns which of its keys still run here.</summary>
    public void OnPeerChanged() => Apply(new StandAsideEvent.PeerChanged());

    private StandAsideState Apply(StandAsideEvent occurred)
    {
        StandAsideStep step;
        lock (_gate)
        {
            step = transition.Apply(_state, occurred, Observe());
            _state = step.State;
            node.Published.Apply(step, node.ListHeldKeys);
        }

        node.SendStatus();
        if (step.WakesRequests)
        {
            node.WakeRequests();
        }

        if (step.ReroutesRequests)
        {
            node.RerouteOwnRequests();
        }

        return step.State;
    }

    private StandAsideObservation Observe() => new(
        node.Context.Clock.Monotonic(),
        node.Published.Status,
        node.ListPeers(),
        PeersAside: node.Links.Where(link => link.Status.StandsAside).Select(link => link.Identity).ToHashSet(),
        node.View.Members,
        node.CanListAllKeys);

    private ImmutableArray<ulong> ListUnreached()
    {
        var links = node.Links.Where(link => link.UnreachedFor >= ReportUnreachedAfter);
        return [.. links.Select(link => ReplicaStatus.GetHash(link.Identity)).Take(ReplicaStatus.MaxHeldKeys).Order()];
    }
}
