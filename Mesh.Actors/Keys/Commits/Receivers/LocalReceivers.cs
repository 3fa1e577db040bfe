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

    /// <summary>Returns null unless this node can begin a message or a job as soon as its insert has committed.</summary>
    public RunOffer? TryOfferRun(OutgoingMessage message, DateTimeOffset now)
    {
        if (message.State != WorkState.Queued)
        {
            return null;
        }

        if (message.Kind == WorkKind.Job)
        {
            return _hosts.GetValueOrDefault(message.To.Service)?.Background.Workers?.TryOfferRun(message);
        }

        if (TryReserveTake(message.To) is not { } take)
        {
            return null;
        }

        return new(new RunMark.Take(take.Claim, now), row => take.End(row is null ? [] : [row]), OnUnknown);

        void OnUnknown()
        {
            take.OnUnknownMark?.Invoke(message.Id!.Value);
            take.End([]);
        }
    }
}
