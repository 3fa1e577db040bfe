namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Keeps what each key has ordered last, and how much in all.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrders
{
    ValueTask<Order> AddAsync(Order order);

    [ReadOnly]
    ValueTask<Order> ReadAsync();
}

/// <inheritdoc/>
internal sealed class OrdersService(IState<Order> state) : IOrders
{
    /// <inheritdoc/>
    public ValueTask<Order> AddAsync(Order order) => new(state.Value = order with { Count = state.Value.Count + order.Count });

    /// <inheritdoc/>
    public ValueTask<Order> ReadAsync() => new(state.Value);
}
