using System.Collections;
using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Akka.Actor;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>The <c>cluster-sharding</c> palette. Mesh does not reference that package, so this class uses its public members by name.</summary>
internal static class ShardingPalette
{
    private const string NoAnswer = "The region's coordinator or another node has not answered. Check the members with cluster show, and try again.";

    private static readonly TimeSpan RegionTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether the application has the package.</summary>
    public static bool IsAvailable => FindType("ClusterSharding") is not null;

    public static Palette Create() => new("cluster-sharding", "Inspects the shard regions of Akka.Cluster.Sharding.",
    [
        new("regions", "Lists the shard regions of this node.", [], context => Output.Lines(GetRegions(context).Keys)) { Role = PbmRole.Viewer },
        new(
            "region-stats",
            "Lists the shards of a region on all nodes, with their numbers of entities.",
            [ArgumentDefinition.Switch("region", "the name of the region", null, "-r", "--region")],
            ShowStatsAsync)
        { Role = PbmRole.Viewer },
    ]);

    private static async IAsyncEnumerable<Output> ShowStatsAsync(CommandContext context)
    {
        var regions = GetRegions(context);
        if (context.Arguments.Value("region") is not { } name || !regions.TryGetValue(name, out var region))
        {
            throw new CommandFailedException($"-r must name a shard region of this node: {string.Join(", ", regions.Keys.DefaultIfEmpty("it has none"))}.");
        }

        var nodes = await AskForStatsAsync(region, context.Cancellation).ConfigureAwait(false);
        var shards = nodes.Keys.Cast<Address>().Order().SelectMany(node => GetShards(node, nodes[node]!)).ToList();
        var documents = shards.Select(shard => new JsonObject { ["node"] = shard.Node, ["shard"] = shard.Id, ["entities"] = shard.Entities });
        var rows = shards.Select(ImmutableArray<OutputSpan> (shard) => [shard.Node, shard.Id, shard.Entities is { } count ? $"{count}" : "no answer"]);
        yield return new(
            new JsonObject { ["shards"] = new JsonArray([.. documents]) },
            [.. Output.Table([new("NODE"), new("SHARD"), new("ENTITIES", true)], rows)]);
    }

    /// <summary>Returns the <c>ShardRegionStats</c> of each node's address.</summary>
    private static async Task<IDictionary> AskForStatsAsync(IActorRef region, CancellationToken cancellationToken)
    {
        var query = Activator.CreateInstance(FindType("GetClusterShardingStats")!, RegionTimeout)!;
        try
        {
            var nodes = GetField<IDictionary>(await region.Ask<object>(query, RegionTimeout * 2, cancellationToken).ConfigureAwait(false), "Regions");

            // The answer is empty if the region has not found its coordinator yet, or if another region has not answered.
            return nodes.Count > 0 ? nodes : throw new CommandFailedException(NoAnswer);
        }
        catch (AskTimeoutException)
        {
            throw new CommandFailedException(NoAnswer);
        }
    }

    private static IEnumerable<(string Node, string Id, int? Entities)> GetShards(Address node, object stats) =>
        GetField<IImmutableDictionary<string, int>>(stats, "Stats").Select(shard => (node.ToString(), Id: shard.Key, (int?)shard.Value))
            .Concat(GetField<IImmutableSet<string>>(stats, "Failed").Select(id => (node.ToString(), Id: id, (int?)null)))
            .OrderBy(shard => shard.Id, StringComparer.Ordinal);

    private static ImmutableSortedDictionary<string, IActorRef> GetRegions(CommandContext context)
    {
        var type = FindType("ClusterSharding")!;
        var sharding = type.GetMethod("Get")!.Invoke(null, [context.Services.GetRequiredService<ActorSystem>()]);
        var names = (IEnumerable<string>)type.GetProperty("ShardTypeNames")!.GetValue(sharding)!;
        return names.ToImmutableSortedDictionary(name => name, name => (IActorRef)type.GetMethod("ShardRegion")!.Invoke(sharding, [name])!, StringComparer.Ordinal);
    }

    private static T GetField<T>(object owner, string name) => (T)owner.GetType().GetField(name)!.GetValue(owner)!;

    private static Type? FindType(string name) => Type.GetType($"Akka.Cluster.Sharding.{name}, Akka.Cluster.Sharding");
}
