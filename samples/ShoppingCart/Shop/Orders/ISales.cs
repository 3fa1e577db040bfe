using Mesh;

namespace Shop;

/// <summary>The sales totals. The key is the topic key of the orders: <see cref="OrderPlaced.Key"/>.</summary>
[MeshService("sales")]
public interface ISales
{
    [ReadOnly]
    ValueTask<Sales> Show(CancellationToken cancellation = default);

    [On<OrderPlaced>]
    ValueTask Count(OrderPlaced order);
}

public sealed record Sales
{
    public int Orders { get; init; }

    public long Cents { get; init; }
}
