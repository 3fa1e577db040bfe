using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Typed;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>Lets keys subscribe by request.</summary>
/// <param name="Key">The topic's key.</param>
/// <param name="Count">How many keys.</param>
internal sealed record SubscribeKeys(string Key, int Count) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        await ((MeshEventNode)node).ForEachSubscriberAsync(Key, Count, subscriber => subscriber.FollowAsync(Key), cancellation);
        return new NodeHasFinished();
    }
}

/// <summary>Completes when no message is left in the database, or without one in the memory of this node.</summary>
internal sealed record AwaitEmptyMailboxes : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        await ((MeshEventNode)node).AwaitEmptyMailboxesAsync(cancellation);
        return new NodeHasFinished();
    }
}

/// <summary>Fails unless the state of each subscriber has all events, once.</summary>
/// <param name="Key">The topic's key.</param>
/// <param name="Count">How many keys have subscribed.</param>
/// <param name="Events">How many events were published.</param>
internal sealed record CheckSubscribers(string Key, int Count, int Events) : NodeCommand
{
    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        await ((MeshEventNode)node).ForEachSubscriberAsync(Key, Count, CheckAsync, cancellation);
        return new NodeHasFinished();
    }

    private async ValueTask CheckAsync(ISubscriber subscriber)
    {
        if (await subscriber.CountAsync() is var found && found != Events)
        {
            throw new InvalidDataException($"A subscriber of {Key} has {found} events; {Events} were published.");
        }
    }
}
