using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>pbm cluster</c> commands: membership, as this node knows it from Akka's gossip.</summary>
internal static class ClusterPalette
{
    public static Palette Create() => new("cluster", "Shows and manages the cluster members, as this node sees them.",
    [
        ClusterShowCommand.Definition,
        ClusterStatusCommand.Definition,
        ClusterLeaderCommand.Definition,
        ClusterReplicasCommand.Definition,
        ClusterTailCommand.Definition,
        ClusterJoinCommand.Definition,
        ClusterLeaveCommand.Definition,
        ClusterDownCommand.Definition,
        ClusterDownCommand.DownUnreachableDefinition,
    ]);
}
