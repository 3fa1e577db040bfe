using Mesh.Configuration;
using Mesh.Inspection;
using Mesh.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>
/// <c>cluster join</c>: explains why no node is joined by hand. A node contacts its seeds by itself; joining it to another one
/// could create a second cluster: see <c>docs/internals/decisions/0007-mesh-forms-its-clusters.md</c>.
/// </summary>
internal static class ClusterJoinCommand
{
    public static CommandDefinition Definition { get; } = new(
        "join",
        "Explains how to join a cluster. Nodes join automatically, never manually.",
        [new(ClusterMembers.Address, "the node to join", ClusterMembers.Switches, Mandatory: true, AllowMultiple: false, Hints: [])],
        Run);

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        if (context.Services.GetService<ManagedNode>()?.Directory is not null)
        {
            throw new CommandFailedException(
                "This node runs in replica mode, and joins the other nodes that use its database automatically.\n"
                + "To list those nodes, run: pbm cluster replicas");
        }

        var cluster = ClusterMembers.Of(context);
        if (ClusterMembers.Self(cluster) is { } self)
        {
            throw new CommandFailedException(
                $"This node ({self.Address}) is already a cluster member, with the status {MemberLine.StatusOf(self)}.\n"
                + "To move the node to another cluster, restart it with that cluster's mesh.node.seeds.");
        }

        var seeds = Voters.Of(context.Services.GetRequiredService<NodeOptions>());
        throw new CommandFailedException(
            $"Cannot join {context.Arguments.Required(ClusterMembers.Address)}: a manual join could create two clusters.\n"
            + $"This node ({cluster.SelfAddress}) is not in a cluster yet. It contacts its seeds automatically:\n"
            + $"{string.Join(", ", seeds)} (mesh.node.seeds). It joins or forms a cluster with a majority of them.\n"
            + "To see what the node is waiting for, run: pbm cluster status");
    }
}
