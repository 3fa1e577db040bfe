using Mesh;
using Microsoft.EntityFrameworkCore;

namespace Shop.Orders;

public static class OrderEndpoints
{
    public static void MapOrders(this WebApplication app)
    {
        // The client chooses the ID. If the client repeats the request, Mesh returns the stored reply.
        app.MapPut("/orders/{id}", (string id, NewOrder order, IMesh mesh) => mesh.Get<IOrder>(id, new() { RequestId = id }).Place(order));

        // A plain query. It contains an order as soon as the request above has returned, on every replica.
        app.MapGet("/orders", (string buyer, ShopDb db) =>
            db.Orders.Where(order => order.Buyer == buyer).OrderByDescending(order => order.PlacedAt).Take(50).ToListAsync());
    }
}
