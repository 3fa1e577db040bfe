using System.Collections.Concurrent;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Finds the receivers of messages among the stored keys that are active on this node. Thread-safe.</summary>
internal sealed class LocalReceivers
{
    private readonly ConcurrentDictionary<string, KeyedHost> _hosts = new();

    public void Add(KeyedHost host) => _hosts.GetOrAdd(host.Definition.Name, host);

    /// <inheritdoc cref="IKeyHandler.TryReserveTake"/>
    public MailboxTake? TryReserveTake(DurableKey key) =>
        _hosts.TryGetValue(key.Service, out var host) && host.Activations.TryGetValue(key.Key, out var activation)
            ? activation.Handler?.TryReserveTake()
            : null;
}
