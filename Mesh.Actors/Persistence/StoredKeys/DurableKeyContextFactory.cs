using Mesh.Capabilities;
using Mesh.Invoking;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Persistence;

/// <summary>Creates the objects that load and commit one stored key. Thread-safe.</summary>
internal sealed class DurableKeyContextFactory(
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    StoreHealth health,
    IStateAuthority authority,
    StorePeers peers,
    KeyRowParser parser,
    StateWarnings warnings,
    WorkingCopySupport support,
    MessageReceivers receivers,
    FailingReminders failingReminders)
{
    private readonly SharedDeadlines _deadlines = new(node.RequestClock);
    private readonly UnclaimedReads _unclaimedReads = new();

    public DurableKeyContext<TState> Create<TState>(IKeyRequests service, DurableKey key, ServedKey served, CancellationToken stopping)
        where TState : class, new()
    {
        receivers.Local.Add(served.Host);
        var usesTables = service.Class?.Has(ServiceNeeds.Tables) == true;
        return new(service, node, peers, _deadlines, support, receivers, failingReminders)
        {
            Key = key,
            Served = served,
            Stopping = stopping,
            Settings = settings,
            Connection = connection,
            Health = health,
            UsesTables = usesTables,
            StoredKey = new(key, served, node, connection, health, authority, _unclaimedReads, parser, warnings)
            {
                UsesTables = usesTables,
            },
            CommitGate = service.Class is { HasCollections: true } ? new(connection.Store.Resumption, node.RequestClock) : null,
            Participants = service.Class?.Has(ServiceNeeds.CommitParticipants) == true ? new() : null,
        };
    }
}
