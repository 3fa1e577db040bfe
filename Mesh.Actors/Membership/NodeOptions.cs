using System.Collections.Immutable;
using Mesh.Membership;

namespace Mesh.Configuration;

/// <summary>The identity and addresses of a node (<c>mesh.node</c>).</summary>
/// <param name="Name">The node's name. The name must be unique in the cluster, and should stay the same after a restart.</param>
/// <param name="Hostname">The host name or address at which other nodes reach this node.</param>
/// <param name="BindHostname">The address to listen on. The default is the host name, if that is an address of this machine.</param>
/// <param name="Port">The port for cluster membership (the control plane).</param>
/// <param name="DataPort">The port for requests between nodes (the data plane). With 0, the operating system chooses a port.</param>
/// <param name="Seeds">
/// The nodes that this node contacts to join the cluster. The seeds are also the initial voters. The list is empty for a single node.
/// </param>
/// <param name="Roles">Additional Akka.NET roles that the operator defines.</param>
/// <param name="Weight">The node's share of each hash ring relative to other nodes, from 1 to 100.</param>
internal sealed record NodeOptions(
    string Name,
    string Hostname,
    string BindHostname,
    int Port,
    int DataPort,
    ImmutableArray<HostPort> Seeds,
    ImmutableArray<string> Roles,
    int Weight)
{
    /// <summary>The minimum number of thread pool threads, which the process creates without delay.</summary>
    public required int MinThreads { get; init; }

    /// <summary>The node's zone, or an empty string if the node has no zone.</summary>
    public required string Zone { get; init; }

    /// <summary>The directory for the node's own persistent files; null if it has no persistent storage.</summary>
    internal string? Directory { get; init; }

    /// <summary>The voters as the node has stored them; null while they are the seeds.</summary>
    internal VoterList? StoredVoters { get; init; }

    /// <summary>Whether the node runs in replica mode: it has no seeds, and finds its cluster through the node table.</summary>
    internal bool IsReplica { get; init; }

    /// <summary>The value of <c>mesh.cluster.name</c>; null if it is not set.</summary>
    internal string? ClusterName { get; init; }
}
