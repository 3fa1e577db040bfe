using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Akka;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Benchmarks.Floods;

/// <summary>Sends messages in one loop to a key of another node, through a route or a shard region, and waits until the last one is stored.</summary>
/// <param name="Messages">The number of messages. The last one is an <c>Ask</c>, whose reply has the sum of all messages.</param>
internal sealed record FloodKey(int Messages) : NodeCommand
{
    /// <summary>The time limit of one flood.</summary>
    internal static TimeSpan Limit => TimeSpan.FromMinutes(5);

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var target = node is AkkaNode akka ? akka.Target : ((MeshContenderNode)node).HostServices.GetRequiredService<ActorRegistry>().Get<AddOrder>();
        foreach (var key in Workload.Keys)
        {
            // This message also activates the key, and makes a region learn the home of the key's shard.
            var before = await target.Ask<Order>(new AddOrder(key, Order.Sample), Limit, cancellation);
            var isLocal = node is AkkaNode ? await HasEntityAsync(target, key, cancellation) : await node.OwnsAsync(key);
            if (!isLocal)
            {
                return await FloodAsync(target, key, before, cancellation);
            }
        }

        throw new InvalidOperationException("The sender's node owns every key.");
    }

    private static async Task<bool> HasEntityAsync(IActorRef region, string key, CancellationToken cancellationToken)
    {
        var state = await region.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, Limit, cancellationToken);
        return state.Shards.Any(shard => shard.EntityIds.Contains(key));
    }

    private async Task<FloodTime> FloodAsync(IActorRef target, string key, Order before, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        for (var sent = 1; sent < Messages; sent++)
        {
            target.Tell(new AddOrder(key, Order.Sample), ActorRefs.NoSender);
        }

        var after = await target.Ask<Order>(new AddOrder(key, Order.Sample), Limit, cancellationToken);
        var seconds = watch.Elapsed.TotalSeconds;
        var stored = (after.Count - before.Count) / Order.Sample.Count;
        return stored == Messages ? new(seconds) : throw new InvalidOperationException($"The key has stored {stored:N0} of {Messages:N0} messages.");
    }
}

/// <summary>The answer to <see cref="FloodKey"/>.</summary>
/// <param name="Seconds">The time from the first message until the reply to the last message.</param>
internal sealed record FloodTime(double Seconds) : NodeAnswer;
