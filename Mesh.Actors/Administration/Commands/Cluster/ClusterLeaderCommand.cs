using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary><c>cluster leader</c>: the leader, as this node sees it.</summary>
internal static class ClusterLeaderCommand
{
    public static CommandDefinition Definition { get; } = new("leader",
        "Shows the address of the cluster leader.", [], Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var leader = ClusterMembers.Of(context).State.Leader
            ?? throw new CommandFailedException("This node currently knows of no cluster leader.");
        return Output.Lines([leader.ToString()]);
    }
}
