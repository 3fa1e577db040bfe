using Mesh.Benchmarks.Events;

namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Keeps the last event that it has got, and their number.</summary>
[MeshService("subscriber")]
internal interface ISubscriber
{
    ValueTask FollowAsync(string key);

    [On<Order>(ByRequest = true)]
    ValueTask TakeAsync(Order order);

    [ReadOnly]
    ValueTask<int> CountAsync();
}

/// <inheritdoc/>
internal sealed class SubscriberService(IState<Order> state, IEvents events) : ISubscriber
{
    /// <summary>What has come to this process, which has one node.</summary>
    internal static EventTally Tally { get; } = new();

    private static Action<int> Count { get; } = Tally.NewCounter();

    /// <inheritdoc/>
    public ValueTask FollowAsync(string key)
    {
        events.Subscribe<Order>(key);
        return default;
    }

    /// <inheritdoc/>
    public ValueTask TakeAsync(Order order)
    {
        state.Value = order with { Count = state.Value.Count + 1 };
        Count(1);
        return default;
    }

    /// <inheritdoc/>
    public ValueTask<int> CountAsync() => new(state.Value.Count);
}
