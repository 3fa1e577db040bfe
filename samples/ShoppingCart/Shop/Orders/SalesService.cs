using Mesh;

namespace Shop;

/// <summary>A subscriber: it gets each order once, also while nodes fail, and no cart knows of it.</summary>
public sealed class SalesService(IState<Sales> state) : ISales
{
    public ValueTask<Sales> Show(CancellationToken cancellation) => new(state.Value);

    public ValueTask Count(OrderPlaced order)
    {
        state.Value = new Sales { Orders = state.Value.Orders + 1, Cents = state.Value.Cents + order.Cart.Cents };
        return default;
    }
}
