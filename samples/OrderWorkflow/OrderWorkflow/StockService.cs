using Mesh;

namespace Ordering;

/// <summary>An ordinary service with state. The key is the SKU. A call from a workflow takes effect exactly once.</summary>
[MeshService("stock")]
public interface IStock
{
    ValueTask Add(int count);

    ValueTask Reserve(int count);

    ValueTask Release(int count);

    [ReadOnly]
    ValueTask<int> Available();
}

public sealed record Stock
{
    public int Available { get; init; }
}

public sealed class StockService(IState<Stock> state) : IStock
{
    public ValueTask Add(int count)
    {
        RequirePositive(count);
        state.Value = state.Value with { Available = state.Value.Available + count };
        return default;
    }

    public ValueTask Reserve(int count)
    {
        RequirePositive(count);
        if (count > state.Value.Available)
        {
            throw MeshException.Refused("out-of-stock", $"Cannot reserve {count} items, because only {state.Value.Available} are available.");
        }

        state.Value = state.Value with { Available = state.Value.Available - count };
        return default;
    }

    public ValueTask Release(int count) => Add(count);

    public ValueTask<int> Available() => new(state.Value.Available);

    private static void RequirePositive(int count)
    {
        if (count < 1)
        {
            throw MeshException.Refused("bad-count", $"The count is {count}, but must be at least 1.");
        }
    }
}
