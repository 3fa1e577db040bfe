using Microsoft.EntityFrameworkCore;

namespace Shop.Catalog;

/// <summary>Fills an empty catalog. The products' events wait in the database until a node has started.</summary>
public sealed class CatalogSeeder(ShopDb db, TransactionBehavior transaction)
{
    /// <summary>Returns false if the catalog already has products.</summary>
    public Task<bool> SeedAsync() => transaction.RunAsync(async () =>
    {
        // Replicas that start together take turns. The lock ends with the transaction.
        await db.Database.ExecuteSqlAsync($"select pg_advisory_xact_lock(hashtext('shop.seed'))");
        if (await db.Products.AnyAsync())
        {
            return false;
        }

        db.Products.AddRange(Product.Create("tea", "Green tea", 4.50m), Product.Create("mug", "Mug", 9m));
        return true;
    });
}
