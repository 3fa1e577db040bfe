using Mesh;

namespace Shop.Catalog;

public sealed record PlannedPrice(string Sku, decimal Price, DateTimeOffset From);

/// <summary>Changes prices in background jobs.</summary>
public static class PriceEndpoints
{
    public static void MapPrices(this WebApplication app)
    {
        app.MapPost("/price-lists", ImportAsync);
        app.MapPost("/planned-prices", PlanAsync);
        app.MapDelete("/planned-prices/{id}", CancelAsync);
    }

    // One send stores a job for each product, or none.
    private static async Task<IResult> ImportAsync(Dictionary<string, decimal> prices, IMesh mesh)
    {
        await mesh.SendAsync(messages =>
        {
            foreach (var (sku, price) in prices)
            {
                CheckPrice(price);
                messages.Enqueue<IPriceJobs>(jobs => jobs.ChangePrice(sku, price));
            }
        });
        return Results.Accepted();
    }

    // Returns the job's ID, which cancels the change.
    private static async Task<string> PlanAsync(PlannedPrice plan, ShopDb db)
    {
        CheckPrice(plan.Price);
        var id = db.Messages().EnqueueAt<IPriceJobs>(plan.From, jobs => jobs.ChangePrice(plan.Sku, plan.Price));
        await db.SaveChangesAsync();
        return id;
    }

    private static async Task<IResult> CancelAsync(string id, IMesh mesh)
    {
        await mesh.SendAsync(messages => messages.CancelJob<IPriceJobs>(id));
        return Results.NoContent();
    }

    private static void CheckPrice(decimal price)
    {
        if (price <= 0)
        {
            throw MeshException.Refused("bad-price", $"The price is {price}, but must be positive.");
        }
    }
}
