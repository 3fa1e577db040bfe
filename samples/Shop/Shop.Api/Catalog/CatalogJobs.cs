using Mesh;
using Microsoft.EntityFrameworkCore;

namespace Shop.Catalog;

/// <summary>The background jobs of the catalog. Each method can run more than once.</summary>
[MeshService("catalog-jobs"), MeshInternal]
public interface ICatalogJobs
{
    /// <summary>Changes a price. Does nothing if the product does not exist.</summary>
    Task ChangePrice(string sku, decimal price);

    /// <summary>Tells the purchasing system which products are sold out.</summary>
    Task ReportSoldOut(CancellationToken cancellationToken = default);
}

public sealed class CatalogJobs(ChangePriceHandler prices, ShopDb db, IMesh mesh, IMeshOperation operation) : ICatalogJobs
{
    public Task ChangePrice(string sku, decimal price) => prices.HandleAsync(sku, price);

    [MessageOptions(TimeoutSeconds = 600)]
    public async Task ReportSoldOut(CancellationToken cancellationToken)
    {
        foreach (var sku in await db.Products.Select(product => product.Sku).ToListAsync(cancellationToken))
        {
            if ((await mesh.Get<IStock>(sku).Show()).Available == 0)
            {
                // Every attempt has the same operation ID, so a retry reports no product twice.
                await mesh.SendAsync(
                    messages => messages.Publish<ShopEvent>(sku, new SoldOut(sku)),
                    new() { MessageId = $"sold-out/{operation.Id}" },
                    cancellationToken);
            }
        }
    }
}
