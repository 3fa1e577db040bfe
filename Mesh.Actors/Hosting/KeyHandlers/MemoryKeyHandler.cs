using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>Runs the requests of one key whose state is in memory.</summary>
/// <param name="service">Runs the key's methods.</param>
/// <param name="state">The key's state.</param>
/// <param name="outbox">Adds events to <paramref name="state"/>; null if the key publishes none.</param>
internal sealed class MemoryKeyHandler<TState>(IKeyRequests service, StateInMemory<TState> state, MemoryOutbox? outbox) : IKeyHandler
    where TState : class, new()
{
    /// <inheritdoc/>
    public bool IsEmpty => state.IsEmpty || service.MayForget;

    /// <inheritdoc/>
    public void Prefetch() => state.Prefetch();

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => service.Classify(payload);

    /// <inheritdoc/>
    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) =>
        service.HandleAsync(request, outbox ?? (KeyState)state, cancellation);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (outbox is null)
        {
            return service.HandleAsync(request, state, cancellationToken);
        }

        return outbox.RejectIfFull(request) is { } rejection ? new(rejection) : service.HandleAsync(request, outbox, cancellationToken);
    }

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order) => service.StopAsync(order);
}
