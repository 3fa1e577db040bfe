namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Uses every table of the store: each call changes state, and some calls also start background work.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IMixedWork
{
    ValueTask<Order> AddAsync(Order order, string key);

    ValueTask RemindAsync();
}

/// <summary>Receives the messages and events of <see cref="IMixedWork"/>.</summary>
[MeshService("receiver")]
internal interface IReceiver
{
    ValueTask ReceiveAsync(Order order);

    [On<Order>]
    ValueTask OnOrderAsync(Order order);
}

/// <inheritdoc/>
internal sealed class MixedWorkService(IState<Order> state, IMessages messages, IReminders<IMixedWork> reminders, IEvents events) : IMixedWork
{
    /// <inheritdoc/>
    public ValueTask<Order> AddAsync(Order order, string key)
    {
        state.Value = order with { Count = state.Value.Count + 1 };

        // The hash spreads the background work over time, although all keys start with the same count.
        switch ((uint)HashCode.Combine(key, state.Value.Count) % 10)
        {
            case 0:
                messages.To<IReceiver>(key).Send(receiver => receiver.ReceiveAsync(order));
                break;
            case 1:
                reminders.Set("check", TimeSpan.FromSeconds(3), self => self.RemindAsync());
                break;
            case 2:
                events.Publish(key, order);
                break;
        }

        return new(state.Value);
    }

    /// <inheritdoc/>
    public ValueTask RemindAsync()
    {
        state.Value = state.Value with { IsGift = !state.Value.IsGift };
        return default;
    }
}

/// <inheritdoc/>
internal sealed class ReceiverService(IState<Order> state) : IReceiver
{
    /// <inheritdoc/>
    public ValueTask ReceiveAsync(Order order)
    {
        state.Value = order with { Count = state.Value.Count + 1 };
        return default;
    }

    /// <inheritdoc/>
    public ValueTask OnOrderAsync(Order order) => ReceiveAsync(order);
}
