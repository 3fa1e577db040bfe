namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Publishes what it gets.</summary>
[MeshService("publisher")]
internal interface IPublisher
{
    ValueTask PublishAsync(string key, Order order);
}

/// <inheritdoc/>
internal sealed class PublisherService(IEvents events) : IPublisher
{
    /// <inheritdoc/>
    public ValueTask PublishAsync(string key, Order order)
    {
        events.Publish(key, order);
        return default;
    }
}
