using Mesh.Capabilities;
using Mesh.Invoking;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Persistence;

/// <summary>Creates the objects that load and commit one stored key. Thread-safe.</summary>
internal sealed class DurableKeyContextFactory(KeyContextSupport support, StoredKeySupport keySupport)
{
    public DurableKeyContext<TState> Create<TState>(IKeyRequests service, DurableKey key, ServedKey served, CancellationToken stopping)
        where TState : class, new()
    {
        support.Receivers.Local.Add(served.Host);
        var usesTables = service.Class?.Has(ServiceNeeds.Tables) == true;
        return new(service, support)
        {
            Key = key,
            Served = served,
            Stopping = stopping,
            UsesTables = usesTables,
            StoredKey = new(key, served, keySupport) { UsesTables = usesTables },
            CommitGate = service.Class is { HasCollections: true }
                ? new(support.Connection.Store.Resumption, support.Node.RequestClock)
                : null,
            Participants = service.Class?.Has(ServiceNeeds.CommitParticipants) == true ? new() : null,
        };
    }
}
