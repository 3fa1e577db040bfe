namespace Mesh.TypedServices;

/// <summary>The state of a request that may also send messages and events: they leave with its changes.</summary>
/// <param name="state">The key's state, as the request sees it.</param>
/// <param name="isReadOnly">Whether its method only reads.</param>
/// <param name="outbox">Takes what it has sent.</param>
/// <param name="store">The node's store.</param>
/// <param name="contract">The contract of its service.</param>
/// <param name="key">Its key.</param>
internal class SendingRequest(RequestState state, bool isReadOnly, IKeyOutbox outbox, NodeStore store, ServiceContract contract, string key)
    : RequestState
{
    private RequestMessages? _messages;
    private RequestSubscriptions? _subscriptions;

    protected RequestAccess Access { get; } = new(isReadOnly);

    private RequestMessages Messages => _messages ??= new(Access, store.MaxPayloadBytes, store.MailboxFault, store.Json);

    private RequestSubscriptions Subscriptions => _subscriptions ??= new(Messages, new(contract.Name, key), outbox.Subscriptions);

    /// <inheritdoc/>
    public override object Of(Type parameter) =>
        parameter == typeof(IMessages) ? Messages
        : parameter == typeof(IEvents)
            ? new RequestEvents(Messages, Subscriptions, contract, key, store.MaxPayloadBytes) { Types = store.EventTypes }
        : Wrap(state);

    /// <inheritdoc/>
    public override void OnKeyDeleted() => Subscriptions.UnsubscribeAll();

    /// <inheritdoc/>
    public override void Commit()
    {
        Access.End(); // before the changes are collected: later ones must throw, not vanish
        state.Commit();
        if (_messages?.TakeAll() is { Length: > 0 } sent)
        {
            outbox.Send(MessageTrace.AddCurrent(sent));
        }

        if (_subscriptions?.Result is var (recorded, exceedsLimit))
        {
            outbox.Subscriptions = recorded;
            if (exceedsLimit)
            {
                store.Log.Of(contract.Name).SubscriptionNotRecorded(contract.Name, key, KeySubscriptions.MaxCount, KeySubscriptions.MaxBytes);
            }
        }
    }

    /// <inheritdoc/>
    public override void End()
    {
        Access.End();
        state.End();
    }

    private RequestState Wrap(RequestState inner)
    {
        inner.Wrapper = this;
        return inner;
    }
}
