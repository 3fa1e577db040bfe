namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>The same as <see cref="IOrderGrain"/> in memory alone.</summary>
internal interface IKeepingGrain : IGrainWithStringKey
{
    ValueTask<StoredOrder> AddAsync(StoredOrder order);
}
