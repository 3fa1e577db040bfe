using System.Collections.Immutable;
using Mesh;

namespace Shop;

/// <summary>A customer's cart. The key is the customer.</summary>
[MeshService("cart")]
public interface ICart
{
    [ReadOnly]
    ValueTask<Cart> Show(CancellationToken cancellation = default);

    ValueTask<Cart> Add(string sku, int count, CancellationToken cancellation = default);

    /// <summary>Places an order, empties the cart, and returns the ordered items.</summary>
    ValueTask<Cart> CheckOut(CancellationToken cancellation = default);
}

public sealed record Cart
{
    public ImmutableSortedDictionary<string, CartLine> Lines { get; init; } = ImmutableSortedDictionary<string, CartLine>.Empty;

    public int Cents => Lines.Values.Sum(line => line.Count * line.Cents);
}

public sealed record CartLine(int Count, int Cents);
