using Mesh;

namespace Shop.Catalog;

public sealed record PlannedPrice(string Sku, decimal Price, DateTimeOffset From);

/// <summary>Changes prices in background jobs.</summary>
public static class PriceEndpoints
{
    private const int MaxPrices = 10_000; // the limit of one send
    private const int MaxSkuLength = 100;

    public static void MapPrices(this WebApplication app)
    {
        app.MapPost("/price-lists", ImportAsync);
        app.MapPost("/planned-prices", PlanAsync);
        app.MapDelete("/planned-prices/{id}", CancelAsync);
    }

    // One send stores a job for each product, or none.
    private static async Task<IResult> ImportAsync(Dictionary<string, decimal> prices, IMesh mesh)
    {
        if (prices.Count > MaxPrices)
        {
            throw MeshException.Refused("too-many-prices", $"The list has {prices.Count} prices; the maximum is {MaxPrices}.");
        }

        await mesh.SendAsync(messages =>
        {
            foreach (var (sku, price) in prices)
            {
                CheckPrice(sku, price);
                messages.Enqueue<IPriceJobs>(jobs => jobs.ChangePrice(sku, price));
            }
        });
        return Results.Accepted();
    }

    // Returns the job's ID, which cancels the change.
    private static async Task<string> PlanAsync(PlannedPrice plan, ShopDb db)
    {
        CheckPrice(plan.Sku, plan.Price);
        try
        {
            var id = db.Messages().EnqueueAt<IPriceJobs>(plan.From, jobs => jobs.ChangePrice(plan.Sku, plan.Price));
            await db.SaveChangesAsync();
            return id;
        }
        catch (ArgumentOutOfRangeException exception) when (exception.ParamName == "dueTime")
        {
            throw MeshException.Refused("bad-time", "A price can be planned at most 3,650 days ahead.");
        }
    }

    private static async Task<IResult> CancelAsync(string id, IMesh mesh)
    {
        try
        {
            await mesh.SendAsync(messages => messages.CancelJob<IPriceJobs>(id));
            return Results.NoContent();
        }
        catch (ArgumentException)
        {
            throw MeshException.Refused("bad-id", "The ID is invalid. Use the ID that POST /planned-prices has returned.");
        }
    }

    private static void CheckPrice(string sku, decimal price)
    {
        if (sku is not { Length: > 0 and <= MaxSkuLength })
        {
            throw MeshException.Refused("bad-sku", $"A SKU must have 1 to {MaxSkuLength} characters.");
        }

        if (price <= 0)
        {
            throw MeshException.Refused("bad-price", $"The price is {price}, but must be positive.");
        }
    }
}
