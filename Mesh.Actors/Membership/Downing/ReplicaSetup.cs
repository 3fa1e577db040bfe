using Akka.Actor.Setup;

namespace Mesh.Membership;

/// <summary>Passes the node table of a node in replica mode to the downing provider and its lease, which Akka creates.</summary>
internal sealed class ReplicaSetup(NodeDirectory directory) : Setup
{
    public NodeDirectory Directory => directory;
}
