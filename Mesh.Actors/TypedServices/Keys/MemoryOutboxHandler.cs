using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Runs the requests of one key whose state is in memory, and that publishes events. The events are sent when a request has succeeded.
/// </summary>
/// <param name="service">Runs the key's methods.</param>
/// <param name="store">Has the node's <see cref="MemoryMail"/>.</param>
/// <param name="key">The key.</param>
internal sealed class MemoryOutboxHandler<TState>(IKeyRequests service, NodeStore store, DurableKey key) : KeyState, IKeyHandler, IKeyOutbox
    where TState : class, new()
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly StateInMemory<TState> _state = new(store.Json);

    /// <inheritdoc cref="IKeyHandler.IsEmpty"/>
    public override bool IsEmpty => _state.IsEmpty || service.MayForget;

    /// <inheritdoc/>
    public KeySubscriptions Subscriptions { get; set; } = KeySubscriptions.None;

    private MemoryMail Mail => store.Topics.Mail!;

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => service.Classify(payload);

    /// <inheritdoc/>
    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => service.HandleAsync(request, this, cancellation);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation)
    {
        var isForEvent = TypedCall.TryRead(request.Payload.Span, out var name, out _, out _) && EventMethod.TopicOf(name) is not null;
        return Mail.FaultOf(MemoryMail.StageOf(key), isForEvent) is { } full
            ? new(Reply.Rejected(Reason.Overloaded, full, RetryAfter))
            : service.HandleAsync(request, this, cancellation);
    }

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order) => service.StopAsync(order);

    /// <inheritdoc/>
    public override RequestState Begin(bool isReadOnly) => service.Class is { } typed
        ? new SendingRequest(_state.Begin(isReadOnly), isReadOnly, this, store, typed.Contract, key.Key)
        : _state.Begin(isReadOnly);

    /// <inheritdoc/>
    public void Send(IEnumerable<OutgoingMessage> messages) => Mail.Add(messages);
}
