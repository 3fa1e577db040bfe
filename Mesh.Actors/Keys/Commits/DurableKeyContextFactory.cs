using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Creates the objects that load and commit one stored key. Thread-safe.</summary>
internal sealed class DurableKeyContextFactory(KeyContextSupport contextSupport, StoredKeySupport storedKeySupport)
{
    public DurableKeyContext<TState> Create<TState>(IKeyRequests service, DurableKey key, ServedKey served, CancellationToken stopping)
        where TState : class, new()
    {
        contextSupport.Receivers.Local.Add(served.Host);
        var usesTables = service.Class?.Has(ServiceNeeds.Tables) == true;
        return new(service, contextSupport)
        {
            Key = key,
            Served = served,
            Stopping = stopping,
            UsesTables = usesTables,
            StoredKey = new(key, served, storedKeySupport) { UsesTables = usesTables },
            CommitGate = service.Class is { HasCollections: true }
                ? new(contextSupport.Connection.Store.Resumption, contextSupport.Node.RequestClock)
                : null,
            Participants = service.Class?.Has(ServiceNeeds.CommitParticipants) == true ? new() : null,
        };
    }
}
