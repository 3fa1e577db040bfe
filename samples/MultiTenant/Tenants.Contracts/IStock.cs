using Mesh;

namespace Tenants;

/// <summary>The stock of one product. The key is <c>TENANT/PRODUCT</c>.</summary>
[MeshService("stock")]
public interface IStock
{
    /// <summary>Adds items, and returns the new number. Only an administrator can do that.</summary>
    ValueTask<int> Add(int count);

    /// <summary>Takes items for an order. HTTP callers cannot call this method.</summary>
    [MeshInternal]
    ValueTask Take(int count);

    [ReadOnly]
    ValueTask<int> Count();
}

public sealed record Shortage(int Available);
