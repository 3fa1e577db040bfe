using Microsoft.EntityFrameworkCore;

namespace Shop.Catalog;

/// <summary>Changes a price. This ordinary EF Core code can run in an endpoint, a workflow's step or a key's method.</summary>
public sealed class ChangePriceHandler(ShopDb db, TransactionBehavior transaction)
{
    /// <summary>Returns false if the product does not exist.</summary>
    public Task<bool> HandleAsync(string sku, decimal price) => transaction.RunAsync(async () =>
    {
        // The lock makes a repeated request wait for the first request, so that only one of them raises the event.
        var product = await db.Products.FromSql($"""select * from shop."Products" where "Sku" = {sku} for update""").SingleOrDefaultAsync();
        product?.ChangePrice(price);
        return product is not null;
    });
}
