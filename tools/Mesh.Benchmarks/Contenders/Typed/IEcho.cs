namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Returns what it receives.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IEcho
{
    [ReadOnly]
    ValueTask<Order> EchoAsync(Order order);
}

/// <summary>The same as MessagePack.</summary>
[MeshService(MeshContenderNode.Service)]
[MeshMessagePack]
internal interface IPackedEcho : IEcho;
