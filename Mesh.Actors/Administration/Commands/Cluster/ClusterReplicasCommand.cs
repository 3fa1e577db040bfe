using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Membership;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>cluster replicas</c>: the node table, which also has the nodes outside of this node's cluster.</summary>
internal static class ClusterReplicasCommand
{
    private static readonly ImmutableArray<OutputColumn> Columns =
        [new("NODE"), new("ADDRESS"), new("STATE"), new("CLUSTER"), new("LEADER"), new("LAST SEEN", true)];

    public static CommandDefinition Definition { get; } = new(
        "replicas",
        "In replica mode, lists all nodes that use the database, and shows whether they form one cluster.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    /// <summary>Formats a listing.</summary>
    public static Output Format(NodeListing listing)
    {
        var clusters = listing.Rows.Where(row => GetState(row) is "member" or "has-seeds").Select(row => row.Cluster).Distinct().Count();
        var summary = clusters switch
        {
            0 => new OutputSpan("Replica mode: no cluster has been formed yet.", Tone.Strong),
            1 => new OutputSpan("Replica mode: the nodes that use the database are in one cluster.", Tone.Good),
            _ => new OutputSpan($"Replica mode: {clusters} separate clusters use the database. Answers are correct, but slower.", Tone.Bad),
        };
        return new(
            new JsonObject { ["mode"] = "replica", ["clusters"] = clusters, ["nodes"] = new JsonArray([.. listing.Rows.Select(ToJson)]) },
            [Output.LineOf(summary), Output.LineOf(), .. Output.Table(Columns, listing.Rows.Select(ToCells))]);
    }

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var directory = context.Services.GetService<ManagedNode>()?.Directory ?? throw new CommandFailedException(
            "This node does not run in replica mode (mesh.cluster.postgres without seeds). To list its cluster, run: pbm cluster show");
        var listing = directory.Current ?? throw new CommandFailedException(
            $"This node cannot read the table mesh_node: {directory.Error ?? "the node is starting, or the database has not answered."}");
        return new[] { Format(listing) }.ToAsyncEnumerable();
    }

    private static string GetState(NodeRow row) => row switch
    {
        _ when row.Age >= NodeListing.RecentFor => "silent",
        { IsReplica: false } => "has-seeds",
        { IsLeaving: true } => "leaving",
        { Cluster: null } => "starting",
        _ => "member",
    };

    private static string GetName(NodeRow row) => row.Id.Split('#')[0];

    private static JsonNode ToJson(NodeRow row) => new JsonObject
    {
        ["name"] = GetName(row),
        ["address"] = row.Address,
        ["state"] = GetState(row),
        ["cluster"] = row.Cluster,
        ["leader"] = row.Leader,
        ["lastSeenSeconds"] = Math.Round(row.Age.TotalSeconds, 1),
    };

    private static ImmutableArray<OutputSpan> ToCells(NodeRow row) =>
        [new(GetName(row), Tone.Strong), row.Address, GetState(row), row.Cluster ?? "-", row.Leader ?? "-", $"{(int)row.Age.TotalSeconds} s ago"];
}
