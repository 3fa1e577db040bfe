using Mesh.Contracts;
using Mesh.Services;

namespace Mesh.Tests.Services;

/// <summary>A key with state. Requests that begin with <c>read</c> only read it.</summary>
/// <param name="actor">Handles the others.</param>
/// <param name="state">The state.</param>
internal sealed class StubKey(IKeyHandler actor, StubState state) : IKeyHandler
{
    public bool IsEmpty => state.IsEmpty;

    public bool IsStored => state.IsStored;

    public bool AwaitsStore => state.AwaitsStore;

    public Reply RefuseForStore() => Reply.Rejected(Reason.StoreUnavailable, "as asked");

    public RequestKind Classify(ReadOnlySpan<byte> payload) => payload.StartsWith("read"u8) ? RequestKind.ReadOnlyCall : RequestKind.Call;

    public bool AnswersFromMemory(RequestKind kind) => state.IsInMemory;

    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => state.Read(request);

    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        actor.HandleAsync(request, cancellationToken);

    public Task StopAsync(Deactivate order) => actor.StopAsync(order);
}

/// <summary>What tests say of it.</summary>
internal sealed class StubState
{
    public bool IsEmpty { get; set; }

    public bool IsStored { get; set; }

    public bool AwaitsStore { get; set; }

    /// <summary>Whether readers need no store.</summary>
    public bool IsInMemory { get; set; }

    /// <summary>Handles them.</summary>
    public Func<Request, ValueTask<Reply>> Read { get; set; } = _ => new(Reply.Empty);
}
