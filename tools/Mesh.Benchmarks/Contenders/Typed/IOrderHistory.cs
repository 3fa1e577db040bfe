using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Keeps a large state, of which a read returns a small part.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderHistory
{
    /// <summary>Stores a state of about 16 KB, and returns its last order.</summary>
    ValueTask<Order> FillAsync();

    [ReadOnly]
    ValueTask<Order> ReadLastAsync();
}

/// <summary>The state of a key of <see cref="IOrderHistory"/>.</summary>
internal sealed record OrderHistory
{
    /// <summary>How many keys of the workload have such a state.</summary>
    internal const int KeyCount = 1_000;

    public ImmutableList<Order> Orders { get; init; } = [];
}

/// <inheritdoc/>
internal sealed class OrderHistoryService(IState<OrderHistory> state) : IOrderHistory
{
    /// <summary>Each order takes 95 bytes in the JSON array.</summary>
    private const int OrderCount = 172;

    /// <inheritdoc/>
    public ValueTask<Order> FillAsync()
    {
        // Equal orders would let PostgreSQL compress the state to a few hundred bytes.
        var orders = Enumerable.Range(0, OrderCount)
            .Select(_ => Order.Sample with { Customer = RandomNumberGenerator.GetHexString(Order.Sample.Customer.Length) });
        state.Value = new() { Orders = [.. orders] };
        return ReadLastAsync();
    }

    /// <inheritdoc/>
    public ValueTask<Order> ReadLastAsync() => new(state.Value.Orders is [.., var last] ? last : new Order());
}
