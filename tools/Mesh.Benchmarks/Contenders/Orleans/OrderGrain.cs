using Orleans.Placement;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <inheritdoc cref="IOrderGrain"/>
[RandomPlacement]
internal sealed class OrderGrain([PersistentState("order", GrainStorage.Name)] IPersistentState<StoredOrder> state) : Grain, IOrderGrain
{
    /// <inheritdoc/>
    public async ValueTask<StoredOrder> AddAsync(StoredOrder order)
    {
        state.State = order with { Count = state.State.Count + order.Count };
        await state.WriteStateAsync();
        return state.State;
    }

    /// <inheritdoc/>
    public async ValueTask<StoredOrder> AddAfterAsync(StoredOrder order, int waitMilliseconds)
    {
        await Task.Delay(waitMilliseconds);
        return await AddAsync(order);
    }

    /// <inheritdoc/>
    public ValueTask<StoredOrder> ReadAsync() => new(state.State);
}
