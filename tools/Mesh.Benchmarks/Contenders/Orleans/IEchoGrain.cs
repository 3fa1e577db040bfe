namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>Returns what it receives; one grain for each key.</summary>
internal interface IEchoGrain : IGrainWithStringKey
{
    ValueTask<Echo> EchoAsync(Echo echo);

    ValueTask<StoredOrder> EchoOrderAsync(StoredOrder order);
}
