using System.Collections.Immutable;

namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Takes, keeps and returns a value that is larger than an <see cref="Order"/>.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderLists
{
    ValueTask<OrderList> ReplaceAsync(OrderList list);
}

/// <summary>The argument, the result and the state of <see cref="IOrderLists"/>.</summary>
internal sealed record OrderList
{
    /// <summary>What each request sends: about 2 KB of JSON.</summary>
    internal static OrderList Sample { get; } = new() { Orders = [.. Enumerable.Repeat(Order.Sample, 20)] };

    public int Version { get; init; }

    public ImmutableArray<Order> Orders { get; init; } = [];
}

/// <inheritdoc/>
internal sealed class OrderListService(IState<OrderList> state) : IOrderLists
{
    /// <inheritdoc/>
    public ValueTask<OrderList> ReplaceAsync(OrderList list) => new(state.Value = list with { Version = state.Value.Version + 1 });
}
