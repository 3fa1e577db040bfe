using System.Text.Json;
using Mesh;

namespace Shop.Brokers;

/// <summary>Publishes the shop's events to the broker. Each product and each order has its own key and mailbox.</summary>
[MeshService("event-forwarder"), MeshInternal]
public interface IEventForwarder
{
    [On<ShopEvent>]
    ValueTask Forward(ShopEvent shopEvent, CancellationToken cancellationToken = default);
}

public sealed class EventForwarder(IBroker broker, IMeshOperation operation) : IEventForwarder
{
    public async ValueTask Forward(ShopEvent shopEvent, CancellationToken cancellationToken)
    {
        // Every attempt has the same operation ID, so consumers can recognize a duplicate.
        var body = JsonSerializer.SerializeToUtf8Bytes(shopEvent, JsonSerializerOptions.Web);
        await broker.PublishEventAsync(operation.Id!, body, cancellationToken);
    }
}
