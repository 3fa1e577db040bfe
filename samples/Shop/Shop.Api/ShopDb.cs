using Microsoft.EntityFrameworkCore;
using Shop.Catalog;

namespace Shop;

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Product> Products => Set<Product>();

    public DbSet<StockMovement> StockMovements => Set<StockMovement>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.HasDefaultSchema("shop");

        modelBuilder.Entity<Product>().HasKey(product => product.Sku);
        modelBuilder.Entity<Product>().HasData(
            new Product { Sku = "tea", Name = "Green tea", Price = 4.50m },
            new Product { Sku = "mug", Name = "Mug", Price = 9m });
    }
}
