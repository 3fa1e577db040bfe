using Akka.Actor;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>The effects that <see cref="ReplicaBootstrap"/> has on the cluster. Simulations implement them without Akka.</summary>
internal interface IClusterControl
{
    /// <summary>Whether this node is shutting down.</summary>
    bool IsLeaving { get; }

    /// <summary>How long the split brain resolver waits; null if the deployment has replaced the resolver, and decides on removals itself.</summary>
    TimeSpan? StableAfter { get; }

    /// <summary>Returns whether a member is known to have seen the latest gossip that this node has.</summary>
    bool HasSeenGossip(MeshMember member);

    /// <summary>Sends a message to the bootstrap of the node at an address. The message may be lost.</summary>
    void Send(HostPort node, BootstrapMessage message);

    /// <summary>Asks a member to let this node join. With this node's own address, forms a cluster.</summary>
    void Join(HostPort member);

    /// <summary>Marks a member as Down.</summary>
    void Down(Address member);

    /// <summary>Drains this node, leaves the cluster, and exits with a code.</summary>
    void Leave(int exitCode, string why);
}
