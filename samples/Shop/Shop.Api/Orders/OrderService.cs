using Mesh;

namespace Shop.Orders;

/// <summary>One order. The key is the order ID.</summary>
[MeshService("order"), MeshInternal]
public interface IOrder
{
    ValueTask Place(NewOrder order);

    ValueTask AddPayment(decimal amount);

    ValueTask SetStatus(OrderStatus status);
}

public sealed record NewOrder(string Buyer, string Sku, int Count);

/// <summary>Keeps its data only in a table. Mesh saves the context in the commit that also stores the messages and events.</summary>
public sealed class OrderService(MeshKey id, IMeshDb<ShopDb> db, IMessages messages, IEvents events, TimeProvider clock) : IOrder
{
    public async ValueTask Place(NewOrder order)
    {
        if (string.IsNullOrWhiteSpace(order.Buyer) || order.Count < 1)
        {
            throw MeshException.Refused("bad-order", "An order needs a buyer, and a count of at least 1.");
        }

        if (await db.Context.Orders.FindAsync(id.Value) is not null)
        {
            throw MeshException.Refused("id-in-use", $"There is already an order {id}.");
        }

        var product = await db.Context.Products.FindAsync(order.Sku)
            ?? throw MeshException.Refused("unknown-product", $"There is no product {order.Sku}.");

        db.Context.Orders.Add(new()
        {
            Id = id.Value,
            Buyer = order.Buyer,
            Sku = product.Sku,
            Count = order.Count,
            Total = product.Price * order.Count,
            PlacedAt = clock.GetUtcNow(),
            Status = OrderStatus.Placed,
        });
        events.Publish(new OrderChanged(id.Value, OrderStatus.Placed));
        messages.To<IFulfillment>(id.Value).Send(fulfillment => fulfillment.StartAsync(order));
    }

    public async ValueTask AddPayment(decimal amount)
    {
        var order = await LoadAsync();
        order.AmountPaid += amount;
        if (order.AmountPaid >= order.Total)
        {
            messages.To<IFulfillment>(id.Value).Send(fulfillment => fulfillment.ConfirmPayment(new PaidInFull(order.AmountPaid)));
        }
    }

    public async ValueTask SetStatus(OrderStatus status)
    {
        var order = await LoadAsync();
        order.Status = status;
        events.Publish(new OrderChanged(id.Value, status));
    }

    private async Task<Order> LoadAsync() =>
        await db.Context.Orders.FindAsync(id.Value) ?? throw MeshException.Refused("unknown-order", $"There is no order {id}.");
}
