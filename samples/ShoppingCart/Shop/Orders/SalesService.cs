using Mesh;

namespace Shop;

/// <summary>Subscribes to orders, and counts each order once, even if nodes fail. The cart service does not depend on it.</summary>
public sealed class SalesService(IState<Sales> state) : ISales
{
    public ValueTask<Sales> Show(CancellationToken cancellation) => new(state.Value);

    public ValueTask Count(OrderPlaced order)
    {
        state.Value = new Sales { Orders = state.Value.Orders + 1, Cents = state.Value.Cents + order.Cart.Cents };
        return default;
    }
}
