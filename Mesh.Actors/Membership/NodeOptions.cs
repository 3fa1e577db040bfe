using System.Collections.Immutable;
using Mesh.Membership;

namespace Mesh.Configuration;

/// <summary>The <c>mesh.node</c> section.</summary>
/// <param name="Name">The stable name; unique in the cluster.</param>
/// <param name="Hostname">The host name or address at which peers reach this node.</param>
/// <param name="BindHostname">The address to listen on; the hostname when it is an address of this machine.</param>
/// <param name="Port">The control plane's port.</param>
/// <param name="DataPort">The data plane's port; 0 lets the system choose.</param>
/// <param name="Seeds">The nodes to join through, which are the voters. Empty for a node on its own.</param>
/// <param name="Roles">The operator's own Akka roles.</param>
/// <param name="Weight">Share of each ring relative to the others; 1 to 100.</param>
public sealed record NodeOptions(
    string Name,
    string Hostname,
    string BindHostname,
    int Port,
    int DataPort,
    ImmutableArray<HostPort> Seeds,
    ImmutableArray<string> Roles,
    int Weight)
{
    /// <summary>The number of threads that the process creates without delay.</summary>
    public required int MinThreads { get; init; }

    /// <summary>The node's zone; empty for none.</summary>
    public required string Zone { get; init; }

    /// <summary>The directory for the node's own persistent files; null if it has no persistent storage.</summary>
    internal string? Directory { get; init; }

    /// <summary>The voters as the node has stored them; null while they are the seeds.</summary>
    internal VoterList? StoredVoters { get; init; }
}
