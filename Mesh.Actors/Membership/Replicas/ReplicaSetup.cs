using Akka.Actor.Setup;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>Passes the node table of a node in replica mode to the downing provider and its lease, which Akka creates.</summary>
internal sealed class ReplicaSetup(NodeDirectory directory, NodeContext node) : Setup
{
    public NodeDirectory Directory => directory;

    public NodeContext Node => node;
}
