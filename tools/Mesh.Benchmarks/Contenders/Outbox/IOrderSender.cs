using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Every key of this service sends its messages to the same key of <see cref="IOrderTotal"/>.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderSender
{
    ValueTask SendAsync(OrderPlaced message);
}

/// <summary>Adds the orders that it receives to its state.</summary>
[MeshService("total")]
internal interface IOrderTotal
{
    ValueTask AddAsync(OrderPlaced message);
}

/// <inheritdoc/>
internal sealed class OrderSenderService(IMessages messages) : IOrderSender
{
    /// <inheritdoc/>
    public ValueTask SendAsync(OrderPlaced message)
    {
        messages.To<IOrderTotal>("all").Send(total => total.AddAsync(message));
        return default;
    }
}

/// <inheritdoc/>
internal sealed class OrderTotalService(IState<Order> state) : IOrderTotal
{
    /// <inheritdoc/>
    public ValueTask AddAsync(OrderPlaced message)
    {
        state.Value = message.Order with { Count = state.Value.Count + message.Order.Count };
        PendingMessages.OnHandled(message);
        return default;
    }
}
