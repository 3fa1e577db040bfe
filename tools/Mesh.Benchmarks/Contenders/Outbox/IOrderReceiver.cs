using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Receives the messages that are saved with a row.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderReceiver
{
    ValueTask ReceiveAsync(OrderPlaced message);
}

/// <summary>Changes nothing, like Wolverine's handler. It takes a state because only a stateful service has mailboxes.</summary>
internal sealed class OrderReceiverService(IState<Order> state) : IOrderReceiver
{
    /// <inheritdoc/>
    public ValueTask ReceiveAsync(OrderPlaced message)
    {
        _ = state;
        PendingMessages.OnHandled(message);
        return default;
    }
}
