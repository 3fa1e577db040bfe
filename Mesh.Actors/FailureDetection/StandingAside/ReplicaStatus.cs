using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>What a replica tells its peers about its ability to serve stored keys.</summary>
internal sealed record ReplicaStatus
{
    /// <summary>The maximum number of held keys. Another replica can start the work of further keys again.</summary>
    public const int MaxHeldKeys = 1_024;

    public static ReplicaStatus None { get; } = new();

    /// <summary>Increases with each change, so that a peer with two connections can tell which status is newer.</summary>
    public ulong Number { get; init; }

    /// <summary>The one problem for which the replica leaves its stored keys to other replicas.</summary>
    public ReplicaProblem AsideBecause { get; init; }

    /// <summary>The problems that have lasted, and from which the replica has not recovered yet.</summary>
    public ReplicaProblem Problems { get; init; }

    /// <summary>The <see cref="Problems"/>, and those of which the replica has seen a first sign.</summary>
    public ReplicaProblem Symptoms { get; init; }

    /// <summary>The sorted hashes of the keys whose work must end on the replica, although it is not their serving owner.</summary>
    public ImmutableArray<ulong> HeldKeys { get; init; } = [];

    /// <summary>The sorted hashes of the peers whose data port the replica cannot reach; at most <see cref="MaxHeldKeys"/>.</summary>
    public ImmutableArray<ulong> Unreached { get; init; } = [];

    /// <summary>Whether a peer reports <see cref="Reach.CutOff"/>. The replica then does not know which keys the other end still runs.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>Whether the replica's thread pool runs new work promptly, and has done so for some seconds.</summary>
    public bool IsPoolHealthy => !Symptoms.HasFlag(ReplicaProblem.ThreadPoolStarved);

    public bool StandsAside => AsideBecause != ReplicaProblem.None;

    /// <summary>Whether the replica takes the keys of other replicas.</summary>
    public bool CanStandIn => !StandsAside && !IsCutOff && !Problems.HasFlag(ReplicaProblem.Draining);

    /// <summary>Whether the status changes no route, and delays no claim.</summary>
    public bool IsOrdinary => !StandsAside && HeldKeys.IsEmpty;

    /// <summary>Returns the hash of the key at a ring position. This is a wire format.</summary>
    public static ulong GetHash(string service, ulong position) => Ring.PositionOf(service) + position;

    /// <summary>Returns the hash of a replica. This is a wire format.</summary>
    public static ulong GetHash(NodeIdentity node) => GetHash(node.Name, (uint)node.Incarnation);

    public bool CannotReach(NodeIdentity peer) => !Unreached.IsEmpty && Unreached.BinarySearch(GetHash(peer)) >= 0;

    public bool Holds(string service, ulong position) => !HeldKeys.IsEmpty && HeldKeys.BinarySearch(GetHash(service, position)) >= 0;

    /// <summary>Returns whether two statuses are equal except for their numbers.</summary>
    public bool HasSameContent(ReplicaStatus other) =>
        (AsideBecause, Problems, Symptoms, IsCutOff) == (other.AsideBecause, other.Problems, other.Symptoms, other.IsCutOff)
        && HeldKeys.SequenceEqual(other.HeldKeys)
        && Unreached.SequenceEqual(other.Unreached);
}
