using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>The parts of this node that operators can inspect and control.</summary>
internal sealed class ManagedNode
{
    public required NodeContext Context { get; init; }

    public required MeshState State { get; init; }

    public required ServiceHosts Services { get; init; }

    public required RequestRouter Router { get; init; }

    public required DataPlane Plane { get; init; }

    public required PeerLinks Links { get; init; }

    /// <summary>Activity and events of the last minutes.</summary>
    public required NodeHistory History { get; init; }

    /// <summary>Measures how long this node is kept from its work.</summary>
    public required StarvationProbe Starvation { get; init; }

    /// <summary>Counts how often members have reached each status.</summary>
    public required MemberStatusCounts StatusCounts { get; init; }

    /// <summary>Finishes this node's work before it leaves.</summary>
    public required Drain Drain { get; init; }

    /// <summary>The voters, as this node has agreed to them.</summary>
    public required VoterRegister Voters { get; init; }

    /// <summary>What the node knows from the node table; null unless it runs in replica mode.</summary>
    public NodeDirectory? Directory { get; init; }

    /// <summary>Returns the results of the store's checks. Set when the checks begin.</summary>
    public Func<StoreCheckFacts> GetStoreCheck { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } =
        static () => new(StoreCheckState.Prompt);

    /// <summary>Makes this node drain, leave the cluster and end with <see cref="ExitCode.Removed"/>, to be started again. Takes the reason.</summary>
    public required Action<string> Restart { get; init; }

    /// <summary>Makes this node drain, leave the cluster and stop; does not wait for it.</summary>
    public required Action Leave { get; init; }
}
