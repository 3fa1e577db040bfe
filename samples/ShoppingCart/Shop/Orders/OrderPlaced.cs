using Mesh;

namespace Shop;

/// <summary>The event that is published when a customer checks out.</summary>
[MeshTopic("orders")]
public sealed record OrderPlaced(string Customer, Cart Cart)
{
    /// <summary>All orders are published to this topic key, so that one stream contains all orders in sequence.</summary>
    public const string Key = "shop";
}
