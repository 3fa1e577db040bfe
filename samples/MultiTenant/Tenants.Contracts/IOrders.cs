using Mesh;

namespace Tenants;

/// <summary>The orders of one customer. The key is <c>TENANT/CUSTOMER</c>.</summary>
[MeshService("orders")]
public interface IOrders
{
    /// <summary>Places an order, or refuses with <c>out-of-stock</c> and a <see cref="Shortage"/>.</summary>
    ValueTask<Order> Place(string product, int count);

    [ReadOnly]
    IAsyncEnumerable<Order> List();
}

public sealed record Order(int Number, string Product, int Count, string PlacedBy);

/// <summary>Published to the topic key <c>TENANT/orders</c>.</summary>
[MeshTopic("order-placed")]
public sealed record OrderPlaced(MeshRef<IOrders> Customer, Order Order);
