using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>A key whose requests are refused when the world has given it to another node before they begin.</summary>
internal sealed class GuardedKey(IKeyHandler key, Func<bool> serves) : IKeyHandler
{
    public bool IsEmpty => key.IsEmpty;

    public bool IsStored => key.IsStored;

    public bool AwaitsStore => key.AwaitsStore;

    public MailboxTake? TryReserveTake() => key.TryReserveTake();

    public Reply RefuseForStore() => key.RefuseForStore();

    public RequestKind Classify(ReadOnlySpan<byte> payload) => key.Classify(payload);

    public bool AnswersFromMemory(RequestKind kind) => key.AnswersFromMemory(kind);

    public ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) => key.ReadAsync(request, cancellation);

    public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
        serves() ? key.HandleAsync(request, cancellationToken) : new(Reply.Rejected(Reason.Moved, "another node serves it."));

    public Task StopAsync(Deactivate order) => key.StopAsync(order);
}
