using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Does the work of <see cref="IOrders"/>, and also inserts a row in the key's commit.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderBook
{
    ValueTask<Order> AddAsync(Order order);
}

/// <inheritdoc/>
internal sealed class OrderBookService(IState<Order> state, IMeshDb<OrdersDb> db) : IOrderBook
{
    /// <inheritdoc/>
    public ValueTask<Order> AddAsync(Order order)
    {
        db.Context.AddOrder(order);
        return new(state.Value = order with { Count = state.Value.Count + order.Count });
    }
}
