using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>What causes a <see cref="StandAsideTransition"/>.</summary>
internal abstract record StandAsideEvent
{
    /// <summary>The replica has checked itself, as it does every <see cref="PoolHealth.CheckInterval"/>.</summary>
    /// <param name="Pool">The thread pool.</param>
    /// <param name="Store">The checks of the database.</param>
    /// <param name="Unreached">See <see cref="ReplicaStatus.Unreached"/>.</param>
    /// <param name="IsExiting">Whether the node has decided to exit.</param>
    public sealed record Checked(PoolHealth Pool, StoreCheckFacts Store, ImmutableArray<ulong> Unreached, bool IsExiting) : StandAsideEvent;

    /// <summary>The drain stops the replica's keys.</summary>
    /// <param name="MayGiveUp">See <see cref="StandAsideState.MayDrainGiveUp"/>.</param>
    public sealed record Draining(bool MayGiveUp) : StandAsideEvent;

    /// <summary>A peer has sent a new status, or has confirmed the status of this replica.</summary>
    public sealed record PeerChanged : StandAsideEvent;
}

/// <summary>What a replica observes when a <see cref="StandAsideEvent"/> occurs.</summary>
/// <param name="Now">The monotonic time.</param>
/// <param name="Published">The status that the replica has last published.</param>
/// <param name="Peers">The connected peers.</param>
/// <param name="PeersAside">The peers whose keys this replica's routes send to stand-ins.</param>
/// <param name="Members">The members of the cluster.</param>
/// <param name="CanListAllKeys">Returns whether a status can list all keys that have not stopped. Only a drain needs that count.</param>
internal sealed record StandAsideObservation(
    TimeSpan Now,
    ReplicaStatus Published,
    IReadOnlyCollection<PeerStatus> Peers,
    IReadOnlySet<NodeIdentity> PeersAside,
    IEnumerable<MeshMember> Members,
    Func<bool> CanListAllKeys);
