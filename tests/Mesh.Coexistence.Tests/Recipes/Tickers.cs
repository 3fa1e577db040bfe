using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;

namespace Mesh.Coexistence.Tests.Recipes;

[MeshService("ticker")]
public interface ITicker
{
    ValueTask Watch(IActorRef watcher);

    ValueTask Trade(int price);
}

public sealed record TickerState
{
    public int Price { get; init; }

    public ImmutableHashSet<IActorRef> Watchers { get; init; } = [];
}

public sealed class TickerService(IState<TickerState> state, IActors actors, ActorSystem system) : ITicker
{
    public ValueTask Watch(IActorRef watcher)
    {
        state.Value = state.Value with { Watchers = state.Value.Watchers.Add(watcher) };
        return default;
    }

    public ValueTask Trade(int price)
    {
        state.Value = state.Value with { Price = price };
        actors.Tell(DistributedPubSub.Get(system).Mediator, new Publish("prices", price));
        foreach (var watcher in state.Value.Watchers)
        {
            actors.Tell(watcher, price);
        }

        return default;
    }
}
