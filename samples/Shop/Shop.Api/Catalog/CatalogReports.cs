using Mesh;
using Microsoft.EntityFrameworkCore;

namespace Shop.Catalog;

/// <summary>The reports that a schedule starts.</summary>
[MeshService("catalog-reports"), MeshInternal]
public interface ICatalogReports
{
    /// <summary>Tells the purchasing system which products are sold out.</summary>
    Task ReportSoldOut(CancellationToken cancellationToken = default);
}

public sealed class CatalogReports(ShopDb db, IMesh mesh, IMeshOperation operation) : ICatalogReports
{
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
