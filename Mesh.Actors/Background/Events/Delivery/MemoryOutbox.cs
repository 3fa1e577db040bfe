using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>A key in memory that publishes events. The events are sent as soon as a call has succeeded.</summary>
/// <param name="state">The key's state.</param>
/// <param name="key">The key.</param>
/// <param name="topics">Provides the node's <see cref="MemoryMail"/>.</param>
/// <param name="settings">The node's settings.</param>
internal sealed class MemoryOutbox(KeyState state, DurableKey key, NodeTopics topics, OutboxSettings settings) : KeyState, IKeyOutbox
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public override bool IsEmpty => state.IsEmpty;

    /// <inheritdoc/>
    public OutboxSettings Settings => settings;

    /// <inheritdoc/>
    public KeySubscriptions Subscriptions { get; set; } = KeySubscriptions.None;

    private MemoryMail Mail => topics.Mail!;

    /// <summary>Returns the rejection for a request if too many events wait on this node; null if the request may run.</summary>
    public Reply? RejectIfFull(in Request request)
    {
        var isForEvent = TypedCall.TryRead(request.Payload.Span, out var name, out _, out _) && EventMethod.TopicOf(name) is not null;
        return Mail.CheckCapacity(MemoryMail.GetStage(key), isForEvent) is { } error
            ? Reply.Rejected(Reason.Overloaded, error, RetryAfter)
            : null;
    }

    /// <inheritdoc/>
    public override RequestState Begin(bool isReadOnly, UnitOfWork? work = null) => state.Begin(isReadOnly, work);

    /// <inheritdoc/>
    public void Send(IEnumerable<OutgoingMessage> messages) => Mail.Add(messages);
}
