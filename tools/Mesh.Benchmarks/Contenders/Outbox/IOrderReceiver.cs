using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Receives the messages that are saved with a row.</summary>
[MeshService(MeshContenderNode.Service)]
internal interface IOrderReceiver
{
    ValueTask ReceiveAsync(OrderPlaced message);
}

/// <summary>Changes nothing, like Wolverine's handler. It takes a state, as most receivers do.</summary>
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

/// <summary>Has no state, so workers run its jobs.</summary>
internal sealed class OrderJobService : IOrderReceiver
{
    /// <inheritdoc/>
    public ValueTask ReceiveAsync(OrderPlaced message)
    {
        PendingMessages.OnHandled(message);
        return default;
    }
}

/// <summary>Adds the order to its state. The request ends when the handler has run, and the commit follows.</summary>
internal sealed class CountingReceiverService(IState<Order> state) : IOrderReceiver
{
    /// <inheritdoc/>
    public ValueTask ReceiveAsync(OrderPlaced message)
    {
        state.Value = message.Order with { Count = state.Value.Count + message.Order.Count };
        PendingMessages.OnHandled(message);
        return default;
    }
}

/// <summary>Inserts a row in the commit that consumes the message.</summary>
internal sealed class StoringReceiverService(IMeshDb<OrdersDb> db, CommitReport report) : IOrderReceiver
{
    /// <inheritdoc/>
    public ValueTask ReceiveAsync(OrderPlaced message)
    {
        db.Context.AddOrder(message.Order);
        db.Context.SavedChanges += (_, _) => report.Saved = message;
        return default;
    }
}

/// <summary>Reports a message as handled when Mesh disposes of the call's scope, which happens after the commit.</summary>
internal sealed class CommitReport : IDisposable
{
    internal OrderPlaced? Saved { get; set; }

    public void Dispose()
    {
        if (Saved is not null)
        {
            PendingMessages.OnHandled(Saved);
        }
    }
}
