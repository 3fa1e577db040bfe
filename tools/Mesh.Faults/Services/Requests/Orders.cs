namespace Mesh.Faults.Services;

/// <summary>The contract of the service <c>orders</c> in the build that a deployment replaces.</summary>
[MeshService("orders")]
internal interface IOrders
{
    /// <summary>Keeps an order.</summary>
    ValueTask<Order> Put(long number, string item, CancellationToken cancellation = default);

    /// <summary>Returns what it was asked about.</summary>
    [ReadOnly]
    ValueTask<Order> Check(long number, string item, CancellationToken cancellation = default);
}

/// <summary>The same contract in the next build: a field, an argument and a method more.</summary>
[MeshService("orders")]
internal interface INextOrders
{
    /// <inheritdoc cref="IOrders.Put"/>
    ValueTask<NextOrder> Put(long number, string item, int count = 1, CancellationToken cancellation = default);

    /// <inheritdoc cref="IOrders.Check"/>
    [ReadOnly]
    ValueTask<NextOrder> Check(long number, string item, int count = 1, CancellationToken cancellation = default);

    /// <summary>Returns the number of the order that the key keeps; 0 without one.</summary>
    ValueTask<long> Last(CancellationToken cancellation = default);
}

internal sealed record Order
{
    public long Number { get; init; }

    public string Item { get; init; } = "";
}

internal sealed record NextOrder
{
    public long Number { get; init; }

    public string Item { get; init; } = "";

    /// <summary>Zero if the other side doesn't know it.</summary>
    public int Count { get; init; }
}

internal sealed class OrderService(IState<Order> state) : IOrders
{
    public ValueTask<Order> Put(long number, string item, CancellationToken cancellation) =>
        new(state.Value = new() { Number = number, Item = item });

    public ValueTask<Order> Check(long number, string item, CancellationToken cancellation) => new(new Order { Number = number, Item = item });
}

internal sealed class NextOrderService(IState<NextOrder> state) : INextOrders
{
    public ValueTask<NextOrder> Put(long number, string item, int count, CancellationToken cancellation) =>
        new(state.Value = new() { Number = number, Item = item, Count = count });

    public ValueTask<NextOrder> Check(long number, string item, int count, CancellationToken cancellation) =>
        new(new NextOrder { Number = number, Item = item, Count = count });

    public ValueTask<long> Last(CancellationToken cancellation) => new(state.Value.Number);
}

/// <summary>Which of the two builds a node is.</summary>
internal static class OrderBuild
{
    /// <summary>The variable that says so to a node's process. Without it, the node does not offer the service.</summary>
    internal const string Variable = "MESH_FAULTS_ORDERS";

    internal const string Old = "old";
    internal const string Next = "next";

    /// <summary>Adds the service of the build that this process is.</summary>
    internal static void AddTo(MeshBuilder mesh)
    {
        switch (Environment.GetEnvironmentVariable(Variable))
        {
            case Old:
                mesh.AddService<IOrders, OrderService>();
                break;
            case Next:
                mesh.AddService<INextOrders, NextOrderService>();
                break;
        }
    }
}
