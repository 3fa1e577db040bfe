using Mesh;

namespace Shop.Catalog;

[MeshService("price-jobs"), MeshInternal]
public interface IPriceJobs
{
    /// <summary>Changes a price. Does nothing if the product does not exist.</summary>
    Task ChangePrice(string sku, decimal price);
}

/// <summary>With <c>IMeshDb</c>, the price and its event commit together with the removal of the job.</summary>
public sealed class PriceJobs(ChangePriceHandler handler, IMeshDb<ShopDb> db) : IPriceJobs
{
    public async Task ChangePrice(string sku, decimal price)
    {
        await handler.HandleAsync(sku, price);
        await db.Context.SaveChangesAsync();
    }
}
