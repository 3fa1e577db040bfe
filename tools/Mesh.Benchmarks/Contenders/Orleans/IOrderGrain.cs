namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>Keeps what its key has ordered last, and how much in all.</summary>
internal interface IOrderGrain : IGrainWithStringKey
{
    ValueTask<StoredOrder> AddAsync(StoredOrder order);

    ValueTask<StoredOrder> AddAfterAsync(StoredOrder order, int waitMilliseconds);

    ValueTask<StoredOrder> ReadAsync();
}
