using Mesh;
using Microsoft.EntityFrameworkCore;
using Shop.Catalog;

namespace Shop;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Product> Products => Set<Product>();

    public DbSet<StockMovement> StockMovements => Set<StockMovement>();

    /// <summary>Stores the changed rows and their domain events, or neither.</summary>
    public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
    {
        foreach (var entry in ChangeTracker.Entries<Product>().ToList())
        {
            while (entry.Entity.Events.TryDequeue(out var domainEvent))
            {
                this.Messages().Publish(entry.Entity.Sku, domainEvent);
            }
        }

        return base.SaveChangesAsync(acceptAllChangesOnSuccess, cancellationToken);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.HasDefaultSchema("shop");

        modelBuilder.Entity<Product>().HasKey(product => product.Sku);
    }
}
