using Orleans.Placement;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <inheritdoc cref="IKeepingGrain"/>
[RandomPlacement]
internal sealed class KeepingGrain : Grain, IKeepingGrain
{
    private StoredOrder _order = new();

    /// <inheritdoc/>
    public ValueTask<StoredOrder> AddAsync(StoredOrder order) => new(_order = order with { Count = _order.Count + order.Count });
}
