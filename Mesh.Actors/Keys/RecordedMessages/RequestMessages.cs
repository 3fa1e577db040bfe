using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>A part of a running call that can refuse the call's messages and events.</summary>
internal interface ISendGuard
{
    /// <summary>Throws to refuse a send.</summary>
    void OnSending(DurableKey to, StoredCall call);
}

/// <summary>The messages of one request, which are sent when its changes are stored. Thread-safe.</summary>
/// <param name="access">Whether the request may send.</param>
/// <param name="settings">The node's checks.</param>
internal sealed class RequestMessages(RequestAccess access, OutboxSettings settings) : IMessageDestination
{
    public const int MaxMessages = 10_000;
    public const int MaxTotalBytes = 16 * 1024 * 1024;

    private readonly List<OutgoingMessage> _sent = []; // also the lock
    private (int Messages, long Bytes) _counted;
    private ScopedSends? _scoped; // created on first use, because few methods have a scope

    /// <inheritdoc cref="IKeyOutbox.IsRunningOneWayMessage"/>
    public bool IsOneWay { get; init; }

    /// <inheritdoc cref="IKeyOutbox.RunningAnswer"/>
    public DeferredAnswer? Answer { get; init; }

    /// <inheritdoc cref="IKeyOutbox.RunningMessage"/>
    public MessageName? Incoming { get; init; }

    /// <inheritdoc cref="IKeyOutbox.IsRunningDelayedMessage"/>
    public bool IsDelayed { get; init; }

    public int Count => _sent.Count;

    /// <exception cref="InvalidOperationException">The messages exceed the limits of one request or one send.</exception>
    public static void ThrowIfTooMany(int count, long bytes)
    {
        if (count > MaxMessages || bytes > MaxTotalBytes)
        {
            throw new InvalidOperationException(
                $"Cannot send {count} messages with {bytes} bytes at once; the maximum is {MaxMessages} messages and events with "
                + $"{MaxTotalBytes} bytes, which is not configurable. Send them in several batches. In a service, send one batch, and a "
                + "message to the key itself that sends the next batch.");
        }
    }

    /// <summary>Returns why a service cannot receive messages; null if it can.</summary>
    public string? ValidateReceiver(string service) => settings.ValidateReceiver(service);

    /// <summary>Returns all messages in their order. Call this after the request's access has ended.</summary>
    public OutgoingMessage[] TakeAll()
    {
        lock (_sent)
        {
            return [.. _sent];
        }
    }

    /// <inheritdoc/>
    public void Add(DurableKey to, StoredCall call, RecordedCall? source)
    {
        if (RunningCall.Own?.Part is ISendGuard guard)
        {
            lock (_sent) // the guard may use a DbContext, which is not thread-safe
            {
                guard.OnSending(to, call);
            }
        }

        Add(call.ToMessage(to), source is null && call.Kind != WorkKind.Cancellation ? "Events cannot be published or subscribed to" : "Messages cannot be sent");
    }

    /// <summary>Adds a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="errorPrefix">The start of the error for a read-only method, for example "Messages cannot be sent".</param>
    /// <param name="isCounted">Whether the message counts toward the limits of the request.</param>
    public void Add(OutgoingMessage message, string errorPrefix, bool isCounted = true)
    {
        lock (_sent)
        {
            access.ThrowIfReadOnly(errorPrefix);
            if (isCounted)
            {
                var (count, bytes) = (_counted.Messages + 1, _counted.Bytes + message.Body.Length);
                ThrowIfTooMany(count, bytes);
                _counted = (count, bytes);
            }

            _sent.Add(message);
            WatchScope();
        }
    }

    /// <summary>Called for each send of the request, also through an outbox.</summary>
    public void WatchScope()
    {
        if (ScopedSends.FindTransaction() is { } transaction)
        {
            LazyInitializer.EnsureInitialized(ref _scoped).Add(transaction);
        }
    }

    /// <summary>Fails the request if it has sent in a scope that was not committed.</summary>
    public void Validate()
    {
        if (_scoped is { HasUncommitted: true })
        {
            throw new InvalidOperationException(
                "Cannot store the method's changes, because it has sent a message in a TransactionScope that was not committed. Remove the "
                + "scope: the method already runs in one transaction. To roll back, throw an exception, or use BeginTransaction on the "
                + "context of IMeshDb.");
        }
    }

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public Undo Mark()
    {
        var (count, counted) = (_sent.Count, _counted);
        return () =>
        {
            lock (_sent)
            {
                _counted = counted;
                _sent.RemoveRange(count, _sent.Count - count);
            }
        };
    }
}
