using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Records messages and events outside a key's commit, with the same checks as for a service.</summary>
/// <param name="store">The node's store.</param>
/// <param name="contextTypes">The registered context types.</param>
/// <param name="context">The values to add to the context of the code that sends; null for none.</param>
/// <param name="add">Receives each message. An event is a message to its topic key.</param>
internal sealed class OutgoingMessages(NodeStore store, ContextTypes contextTypes, RequestContext? context, Action<OutgoingMessage> add)
    : IOutgoingMessages
{
    /// <inheritdoc/>
    public IMailbox<T> To<T>(string key)
        where T : class => new Mailbox<T>(this, RequestMessages.GetReceiver<T>(service: null, key, store.Json));

    /// <inheritdoc/>
    IMailbox<T> IMessages.To<T>(MeshRef<T> reference)
    {
        ArgumentNullException.ThrowIfNull(reference);
        return new Mailbox<T>(this, RequestMessages.GetReceiver<T>(reference.Service, reference.Key, store.Json));
    }

    /// <inheritdoc/>
    public void Publish<T>(string key, T value)
        where T : notnull
    {
        var (to, json) = EventCheck.Serialize(key, value, store.Json, store.MaxPayloadBytes);
        if (store.TransientEvents?.Topics.IsDeclared(to.Topic) == true)
        {
            throw new InvalidOperationException(
                $"Cannot store an event of '{to.Topic}', because the topic is transient. Publish the event with IMesh.PublishAsync.");
        }

        store.EventTypes?.Validate(Topic.Of<T>(store.Json), json);
        var current = RunFilters(MeshSendKind.Publish, to.Topic, to.Key, method: null);
        Add(to.ToDurable(), new(TopicMessage.Publish, new TopicMessage { Value = json }.ToJson()) { Context = current });
    }

    /// <inheritdoc/>
    public IOutgoingMessages WithContext<T>(T value)
        where T : class => new OutgoingMessages(store, contextTypes, contextTypes.Get<T>().AddTo(context, value), add);

    private void Send<T>(DurableKey to, Func<T, ValueTask> call)
        where T : class
    {
        var recorded = RecordedCall.Of(call, store.MaxPayloadBytes, store.Json);
        var current = RunFilters(MeshSendKind.Message, to.Service, to.Key, recorded.Method);
        Add(to, new(recorded.Method, recorded.Arguments) { Context = current });
    }

    /// <summary>Runs the send filters in the context that the message gets, and returns that context.</summary>
    private RequestContext? RunFilters(MeshSendKind kind, string service, string key, string? method)
    {
        var current = RequestContext.Merge(AmbientContext.Current, context);
        if (store.GetSendFilters?.Invoke() is { Length: > 0 } filters)
        {
            AmbientContext.Run(current, () => new SendCheck(filters, SenderService: "", SenderKey: "").Run(kind, service, key, method));
        }

        return current;
    }

    private void Add(DurableKey to, StoredCall call)
    {
        if ((store.Peers.ValidateReceiver(to.Service) ?? store.Peers.ValidateSharedStore(to.Service)) is { } error)
        {
            throw new InvalidOperationException(error);
        }

        if (store.Peers.IsMissing(to.Service))
        {
            store.Log.Of(to.Service).ReceiverNotOffered(to.Service);
        }

        add(MessageTrace.AddCurrent([call.ToMessage(to)]).Single());
    }

    private sealed class Mailbox<T>(OutgoingMessages messages, DurableKey to) : IMailbox<T>
        where T : class
    {
        public void Send(Func<T, ValueTask> call) => messages.Send(to, call);
    }
}
