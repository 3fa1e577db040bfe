namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Does the work of <see cref="OrdersService"/>, and appends the event that the persistent entity writes.</summary>
internal sealed class JournaledOrdersService(IState<Order> state, IAkkaJournal journal) : IOrders
{
    /// <inheritdoc/>
    public async ValueTask<Order> AddAsync(Order order)
    {
        if (await journal.IsAheadAsync())
        {
            throw new InvalidOperationException("The journal has events, but the benchmark starts with an empty database.");
        }

        journal.Append(order);
        return state.Value = order with { Count = state.Value.Count + order.Count };
    }

    /// <inheritdoc/>
    public ValueTask<Order> ReadAsync() => new(state.Value);
}
