using System.Text.Json.Nodes;
using Akka.Actor;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>
/// <c>cluster down</c> and <c>cluster down-unreachable</c>: declare members dead, so that the cluster continues without them.
/// </summary>
internal static class ClusterDownCommand
{
    public static CommandDefinition Definition { get; } = new(
        "down",
        "Marks a node as down and removes it. Work that runs on the node is lost.",
        [
            new(ClusterMembers.Address,
                "the address of the node", ClusterMembers.Switches, Mandatory: true, AllowMultiple: false, Hints: [])
            {
                Kind = ValueKinds.Address,
            },
        ],
        Down);

    public static CommandDefinition DownUnreachableDefinition { get; } = new(
        "down-unreachable",
        "Marks all unreachable members as down.",
        [],
        DownUnreachable);

    private static IAsyncEnumerable<Output> Down(CommandContext context)
    {
        var cluster = ClusterMembers.Of(context);
        var address = ClusterMembers.Find(cluster, context.Arguments.Required(ClusterMembers.Address));
        cluster.Down(address);
        return Downed([address]);
    }

    private static IAsyncEnumerable<Output> DownUnreachable(CommandContext context)
    {
        var cluster = ClusterMembers.Of(context);
        Address[] gone = [.. cluster.State.Unreachable.Select(member => member.Address).OrderBy(address => address.ToString(), StringComparer.Ordinal)];
        Array.ForEach(gone, cluster.Down);
        return Downed(gone);
    }

    private static IAsyncEnumerable<Output> Downed(Address[] gone) => Output.Only(
        new JsonObject { ["downed"] = new JsonArray([.. gone.Select(address => (JsonNode)address.ToString())]) },
        gone is []
            ? [Output.LineOf("No member is unreachable.")]
            : gone.Select(address => Output.LineOf($"{address} is marked as down.")));
}
