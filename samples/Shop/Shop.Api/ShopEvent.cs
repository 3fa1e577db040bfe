using System.Text.Json.Serialization;
using Mesh;
using Shop.Orders;

namespace Shop;

/// <summary>What the shop tells other systems. The topic key is the SKU or the order ID.</summary>
[MeshTopic("shop-event")]
[JsonDerivedType(typeof(ProductAdded), "product-added")]
[JsonDerivedType(typeof(PriceChanged), "price-changed")]
[JsonDerivedType(typeof(StockChanged), "stock-changed")]
[JsonDerivedType(typeof(SoldOut), "sold-out")]
[JsonDerivedType(typeof(OrderChanged), "order-changed")]
public abstract record ShopEvent;

public sealed record ProductAdded(string Sku, string Name, decimal Price) : ShopEvent;

public sealed record PriceChanged(string Sku, decimal Price) : ShopEvent;

public sealed record StockChanged(string Sku, int Available) : ShopEvent;

public sealed record SoldOut(string Sku) : ShopEvent;

public sealed record OrderChanged(string OrderId, OrderStatus Status) : ShopEvent;
