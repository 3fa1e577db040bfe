using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary><c>cluster leave</c>: makes a node leave gracefully.</summary>
internal static class ClusterLeaveCommand
{
    public static CommandDefinition Definition { get; } = new(
        "leave",
        "Drains a node, removes it from the cluster, and stops it.",
        [
            ArgumentDefinition.Switch(
                ClusterMembers.Address, "the address of the node (default: this node)", null, ClusterMembers.Switches)
                    with { Kind = ValueKinds.Address },
        ],
        Run);

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var cluster = ClusterMembers.Of(context);
        var address = context.Arguments.Value(ClusterMembers.Address) is { } given
            ? ClusterMembers.Find(cluster, given)
            : cluster.SelfAddress;
        if (address.Equals(cluster.SelfAddress))
        {
            MemberRemoval.Begin(context);
        }
        else
        {
            cluster.Leave(address);
        }

        return Output.Lines([$"{address} is draining and will leave the cluster."]);
    }
}
