using Mesh;

namespace Shop;

/// <summary>The price of an article. The key is the article's SKU.</summary>
[MeshService("prices")]
public interface IPrices
{
    /// <summary>Returns the unit price in cents, or null if the article is unknown.</summary>
    [ReadOnly]
    ValueTask<int?> Cents(CancellationToken cancellation = default);
}
