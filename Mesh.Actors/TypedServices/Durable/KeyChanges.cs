using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// The changes of successive requests to a key, collected until they are committed together. A request whose method fails leaves nothing
/// here.
/// </summary>
/// <param name="service">The service; null for a <see cref="KeyedActor"/>.</param>
/// <param name="store">Its node's store.</param>
/// <param name="version">The key's committed version.</param>
/// <param name="state">A copy of the committed state.</param>
/// <param name="reminders">The committed reminders.</param>
internal sealed class KeyChanges<T>(ServiceClass? service, NodeStore store, long version, StateInMemory<T> state, ReminderSet reminders)
    : KeyState
    where T : class, new()
{
    private List<OutgoingMessage>? _sent; // most requests have neither of the two
    private List<MessageName>? _consumed;

    /// <summary>The state.</summary>
    public StateInMemory<T> State => state;

    /// <summary>The reminders.</summary>
    public ReminderSet Reminders { get; set; } = reminders;

    /// <summary>The messages that were sent, in their order.</summary>
    public IReadOnlyList<OutgoingMessage> Sent => _sent ?? (IReadOnlyList<OutgoingMessage>)[];

    /// <summary>The size of these messages.</summary>
    public long SentBytes => Sent.Sum(message => (long)message.Body.Length);

    /// <summary>The messages whose methods have run.</summary>
    public IReadOnlyList<MessageName> Consumed => _consumed ?? (IReadOnlyList<MessageName>)[];

    /// <inheritdoc/>
    public override bool IsEmpty => state.IsEmpty && Reminders.All.Count == 0;

    /// <summary>Whether there is anything to commit.</summary>
    /// <param name="before">What was committed last.</param>
    public bool IsChangeOf(LoadedState<T> before) =>
        !state.IsSameAs(before.State) || Reminders != before.Reminders || _sent is not null || _consumed is not null;

    /// <summary>Adds a message that no request has sent.</summary>
    public void Send(OutgoingMessage message) => (_sent ??= []).Add(message);

    /// <summary>Adds a message whose method has run.</summary>
    public void Consume(MessageName message) => (_consumed ??= []).Add(message);

    /// <inheritdoc/>
    public override RequestState Begin(bool isReadOnly) =>
        service is { NeedsStore: true } ? new Access(this, isReadOnly) : state.Begin(isReadOnly);

    private sealed class Access(KeyChanges<T> key, bool isReadOnly) : RequestState
    {
        private readonly RequestAccess _access = new(isReadOnly);
        private readonly RequestState _state = key.State.Begin(isReadOnly);
        private RequestMessages? _messages;
        private RequestReminders? _reminders;

        public override object Of(Type parameter) =>
            parameter == typeof(IMessages) ? _messages ??= new(_access, key.Store.MaxPayloadBytes, key.Store.MailboxFault, key.Store.Json)
            : parameter.GetGenericTypeDefinition() == typeof(IState<>) ? _state
            : _reminders ??= key.Service.Reminders!.Begin(
                _access, key.Reminders, key.Version, key.Store.Clock, key.Store.MaxPayloadBytes, key.Store.Store.NewId);

        public override void Commit()
        {
            _access.End(); // before the changes are collected: later ones must throw, not vanish
            _state.Commit();
            if (_messages?.TakeAll() is { Length: > 0 } sent)
            {
                (key._sent ??= []).AddRange(MessageTrace.AddCurrent(sent));
            }

            key.Reminders = _reminders?.Current ?? key.Reminders;
        }

        public override void End()
        {
            _access.End();
            _state.End();
        }
    }

    private ServiceClass Service => service!;

    private NodeStore Store => store;

    private long Version => version;
}
