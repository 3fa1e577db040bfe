using Mesh;

namespace Shop;

/// <summary>A customer has checked out.</summary>
[MeshTopic("orders")]
public sealed record OrderPlaced(string Customer, Cart Cart)
{
    /// <summary>All orders are published under one key of the topic, so that one stream has them all, in one order.</summary>
    public const string Key = "shop";
}
