using System.Collections.Immutable;
using Mesh;

namespace Tenants;

public sealed record Orders
{
    public ImmutableList<Order> All { get; init; } = [];
}

[ForwardRefusals] // the caller sees out-of-stock, although the stock service refuses
public sealed class OrdersService(IState<Orders> state, IMeshContext<Caller> caller, MeshRef<IOrders> self, IMesh mesh, IEvents events) : IOrders
{
    public async ValueTask<Order> Place(string product, int count)
    {
        await mesh.Get<IStock>(caller.Value.GetKey(product)).Take(count);

        var order = new Order(state.Value.All.Count + 1, product, count, caller.Value.User);
        state.Value = state.Value with { All = state.Value.All.Add(order) };
        events.Publish(caller.Value.GetKey("orders"), new OrderPlaced(self, order));
        return order;
    }

    public IAsyncEnumerable<Order> List() => state.Value.All.ToAsyncEnumerable();
}
