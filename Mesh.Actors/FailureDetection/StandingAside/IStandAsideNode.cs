using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.FailureDetection;

/// <summary>What standing aside needs from the higher layers. Thread-safe, and no member needs a pool thread.</summary>
internal interface IStandAsideNode
{
    NodeContext Context { get; }

    PublishedStandAside Published { get; }

    MeshView View { get; }

    /// <summary>The links that are kept connected.</summary>
    IEnumerable<IStandAsideLink> Links { get; }

    StoreCheckFacts GetStoreCheck();

    /// <summary>Returns the members that have a connection in either direction.</summary>
    PeerStatus[] ListPeers();

    /// <summary>Returns the <see cref="ReplicaStatus.HeldKeys"/>, given why the replica stands aside and whether it stops its keys.</summary>
    ImmutableArray<ulong> ListHeldKeys(ReplicaProblem cause, bool isDraining);

    bool CanListAllKeys();

    /// <summary>Returns whether this node and a member refuse each other's certificates.</summary>
    bool IsInDispute(MeshMember member);

    /// <summary>Sends the published status over each connection that has not had it.</summary>
    void SendStatus();

    void WakeRequests();

    void RerouteOwnRequests();

    /// <summary>Pings each peer that has closed its connection to this node. The answer says whether the cluster has removed this node.</summary>
    void AskWhetherRemoved();
}

/// <summary>This node's link to a peer.</summary>
internal interface IStandAsideLink
{
    MeshMember Member { get; }

    NodeIdentity Identity { get; }

    ReplicaStatus Status { get; }

    /// <summary>Whether the cluster reaches the peer's control port.</summary>
    bool IsReachable { get; }

    /// <summary>How long this node's own connection to the peer has failed; null if it works, or if a new peer may still be starting.</summary>
    TimeSpan? UnreachedFor { get; }
}
