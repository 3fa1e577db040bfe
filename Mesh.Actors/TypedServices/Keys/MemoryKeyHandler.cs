using System.Text.Json;
using Mesh.Contracts;
using Mesh.Services;

namespace Mesh.TypedServices;

/// <summary>Runs the requests of one key whose state is in memory.</summary>
/// <param name="service">Runs the key's methods.</param>
/// <param name="json">JSON options for the state.</param>
internal sealed class MemoryKeyHandler<TState>(IKeyRequests service, JsonSerializerOptions json) : IKeyHandler
    where TState : class, new()
{
    private readonly StateInMemory<TState> _state = new(json);

    /// <inheritdoc/>
    public bool IsEmpty => _state.IsEmpty;

    /// <inheritdoc/>
    public void Prefetch() => _state.Prefetch();

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => service.Classify(payload);

    /// <inheritdoc/>
    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => HandleAsync(request, cancellation);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellation) =>
        service.HandleAsync(request, _state, cancellation);

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order) => service.StopAsync(order);
}
