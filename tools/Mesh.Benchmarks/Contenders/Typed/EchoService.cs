namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Without state: requests of a key run at the same time.</summary>
internal sealed class EchoService : IPackedEcho
{
    /// <inheritdoc/>
    public ValueTask<Order> EchoAsync(Order order) => new(order);
}
