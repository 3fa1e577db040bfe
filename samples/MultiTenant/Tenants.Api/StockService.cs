using Mesh;
using Microsoft.AspNetCore.Authorization;

namespace Tenants;

public sealed record Stock
{
    public int Count { get; init; }
}

public sealed class StockService(IState<Stock> state) : IStock
{
    private const int MaxCount = 1_000_000;

    [Authorize(Roles = "admin")]
    public ValueTask<int> Add(int count)
    {
        ValidateCount(count);
        state.Value = new() { Count = checked(state.Value.Count + count) };
        return new(state.Value.Count);
    }

    public ValueTask Take(int count)
    {
        ValidateCount(count);
        if (count > state.Value.Count)
        {
            throw MeshException.Refused("out-of-stock", $"Only {state.Value.Count} items are in stock.", new Shortage(state.Value.Count));
        }

        state.Value = new() { Count = state.Value.Count - count };
        return default;
    }

    public ValueTask<int> Count() => new(state.Value.Count);

    private static void ValidateCount(int count)
    {
        if (count is < 1 or > MaxCount)
        {
            throw MeshException.Refused("bad-count", $"The count is {count}. It must be from 1 to {MaxCount}.");
        }
    }
}
