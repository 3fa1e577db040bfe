namespace Shop.Catalog;

public sealed class Product
{
    public required string Sku { get; init; }

    public required string Name { get; init; }

    public decimal Price { get; set; }

    /// <summary>The domain events that <see cref="ShopDb"/> publishes with the next save.</summary>
    internal Queue<ShopEvent> Events { get; } = [];

    public static Product Create(string sku, string name, decimal price)
    {
        var product = new Product { Sku = sku, Name = name, Price = price };
        product.Events.Enqueue(new ProductAdded(sku, name, price));
        return product;
    }

    public void ChangePrice(decimal price)
    {
        if (price != Price)
        {
            Price = price;
            Events.Enqueue(new PriceChanged(Sku, price));
        }
    }
}
