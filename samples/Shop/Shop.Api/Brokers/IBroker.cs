namespace Shop.Brokers;

/// <summary>Returns true if the message is stored, and false if it is invalid and must not be delivered again.</summary>
public delegate Task<bool> MessageReceiver(string? messageId, ReadOnlyMemory<byte> body, CancellationToken cancellationToken);

public interface IBroker
{
    /// <summary>Completes when the broker has stored the event.</summary>
    Task PublishEventAsync(string messageId, byte[] body, CancellationToken cancellationToken);

    /// <summary>Passes payments to the receiver, one at a time, until the connection or the receiver fails.</summary>
    Task ConsumePaymentsAsync(MessageReceiver receiver, CancellationToken cancellationToken);
}
