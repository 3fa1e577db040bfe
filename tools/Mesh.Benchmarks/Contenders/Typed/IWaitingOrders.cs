namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Waits for a dependency, and then changes its state as <see cref="IOrders"/> does.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IWaitingOrders
{
    ValueTask<Order> AddAsync(Order order, int waitMilliseconds);
}

/// <inheritdoc/>
internal sealed class WaitingOrdersService(IState<Order> state) : IWaitingOrders
{
    /// <inheritdoc/>
    public async ValueTask<Order> AddAsync(Order order, int waitMilliseconds)
    {
        await Task.Delay(waitMilliseconds);
        return state.Value = order with { Count = state.Value.Count + order.Count };
    }
}
