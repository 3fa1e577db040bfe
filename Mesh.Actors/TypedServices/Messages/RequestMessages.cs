using System.Text.Json;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The messages of one request, which leave when its changes are stored. Thread-safe.</summary>
/// <param name="access">Whether it may send.</param>
/// <param name="maxBytes">The most bytes that a message may have.</param>
/// <param name="mailboxFault">Says why a service can get no messages, or returns null.</param>
/// <param name="json">JSON options for the arguments.</param>
internal sealed class RequestMessages(RequestAccess access, int maxBytes, Func<string, string?> mailboxFault, JsonSerializerOptions json)
    : IMessages
{
    public const int MaxMessages = 10_000;
    public const int MaxTotalBytes = 16 * 1024 * 1024; // of all together

    private readonly List<OutgoingMessage> _sent = []; // also the lock
    private long _bytes;

    /// <summary>The send filters for the request's key.</summary>
    public SendCheck Filters { get; init; }

    /// <inheritdoc cref="IKeyOutbox.IsRunningOneWayMessage"/>
    public bool IsOneWay { get; init; }

    /// <inheritdoc cref="IKeyOutbox.RunningAnswer"/>
    public DeferredAnswer? Answer { get; init; }

    /// <summary>Returns why a service cannot receive messages; null if it can.</summary>
    public string? ValidateReceiver(string service) => mailboxFault(service);

    /// <inheritdoc/>
    public IMailbox<T> To<T>(string key)
        where T : class => new Mailbox<T>(this, GetReceiver<T>(service: null, key, json));

    /// <inheritdoc/>
    IMailbox<T> IMessages.To<T>(MeshRef<T> reference)
    {
        ArgumentNullException.ThrowIfNull(reference);
        return new Mailbox<T>(this, GetReceiver<T>(reference.Service, reference.Key, json));
    }

    /// <summary>Validates a contract and a key. Without a service's name, the receiver is the contract's default service.</summary>
    public static DurableKey GetReceiver<T>(string? service, string key, JsonSerializerOptions json)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(key);
        var (contract, faults) = ServiceContract.Of(typeof(T), json);
        if (contract is null)
        {
            throw new ArgumentException(string.Join(Environment.NewLine, faults), nameof(T));
        }

        var to = new DurableKey(service ?? contract.Name, key);
        return (RequestKey.FaultOf(key) ?? to.Fault()) is { } fault
            ? throw new ArgumentException($"Cannot send a message to this key: {fault}", nameof(key))
            : to;
    }

    /// <summary>Returns all messages in their order. Call it after the end of the access.</summary>
    public OutgoingMessage[] TakeAll()
    {
        lock (_sent)
        {
            return [.. _sent];
        }
    }

    /// <summary>Adds a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="what">What a method that only reads is told, for example "Messages cannot be sent".</param>
    public void Add(OutgoingMessage message, string what)
    {
        lock (_sent)
        {
            access.ThrowIfReadOnly(what);
            _bytes += message.Body.Length;
            if (_sent.Count == MaxMessages || _bytes > MaxTotalBytes)
            {
                throw new InvalidOperationException(
                    $"This request sends {_sent.Count + 1} messages with {_bytes} bytes; "
                    + $"the maximum is {MaxMessages} messages and events with {MaxTotalBytes} bytes, which is not configurable. "
                    + "Send one batch, and a message to the key itself that sends the next batch.");
            }

            _sent.Add(message);
        }
    }

    private void Add(DurableKey to, RecordedCall call)
    {
        if (mailboxFault(to.Service) is { } fault)
        {
            throw new InvalidOperationException(fault);
        }

        Filters.Run(MeshSendKind.Message, to.Service, to.Key, call.Method);
        Add(new StoredCall(call.Method, call.Arguments) { Context = AmbientContext.Current }.ToMessage(to), "Messages cannot be sent");
    }

    private sealed class Mailbox<T>(RequestMessages messages, DurableKey to) : IMailbox<T>
        where T : class
    {
        public void Send(Func<T, ValueTask> call) => messages.Add(to, RecordedCall.Of(call, messages.MaxBytes, messages.Json));
    }

    private int MaxBytes => maxBytes;

    private JsonSerializerOptions Json => json;
}
