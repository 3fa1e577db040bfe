using Mesh;
using Microsoft.AspNetCore.Mvc;
using Microsoft.EntityFrameworkCore;

namespace Shop.Catalog;

public static class CatalogEndpoints
{
    public static void MapCatalog(this WebApplication app)
    {
        app.MapGet("/products", (ShopDb db) => db.Products.OrderBy(product => product.Sku).ToListAsync());
        app.MapPut("/products/{sku}/price", ChangePriceAsync);
        app.MapGet("/products/{sku}/stock", (string sku, IMesh mesh) => mesh.Get<IStock>(sku).Show());
        app.MapPost("/products/{sku}/stock", MoveStockAsync);
    }

    // An ordinary EF Core endpoint, without a Mesh service behind it.
    private static async Task<IResult> ChangePriceAsync(string sku, decimal price, ChangePriceHandler handler)
    {
        if (price <= 0)
        {
            return Results.Problem($"The price is {price}, but must be positive.", statusCode: StatusCodes.Status400BadRequest);
        }

        return await handler.HandleAsync(sku, price) ? Results.NoContent() : Results.NotFound();
    }

    private static async Task<IResult> MoveStockAsync(
        string sku, int change, [FromHeader(Name = "Idempotency-Key")] string? requestId, ShopDb db, IMesh mesh)
    {
        if (await db.Products.FindAsync(sku) is null)
        {
            return Results.NotFound();
        }

        await mesh.Get<IStock>(sku, new() { RequestId = requestId }).Move(change, "inventory");
        return Results.NoContent();
    }
}
