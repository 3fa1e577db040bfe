using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>One connection, as the <see cref="StatusExchange"/> uses it. Thread-safe.</summary>
/// <param name="peer">The other side.</param>
/// <param name="outbox">Writes to the connection.</param>
/// <param name="isInbound">Whether the peer has opened the connection.</param>
internal sealed class StatusChannel(NodeIdentity peer, Outbox outbox, bool isInbound)
{
    private readonly Lock _gate = new();
    private StatusEntry? _sent;

    public NodeIdentity Peer => peer;

    public bool IsInbound => isInbound;

    /// <summary>Sends this replica's status unless the connection has had it. Writes on this thread, because the pool may be starved.</summary>
    /// <param name="own">Has the status. It is read after <paramref name="seen"/>, so its held keys are at least as new.</param>
    /// <param name="seen">See <see cref="StatusEntry.Seen"/>.</param>
    public void SendIfChanged(PublishedStandAside own, ulong seen)
    {
        lock (_gate)
        {
            var entry = new StatusEntry(own.Status, seen, own.ReachOfPeers.GetValueOrDefault(peer));
            if (entry == _sent || outbox.Append(entry, entry.Size, StatusEntry.Write, bounded: true, kick: false) != AppendResult.Appended)
            {
                return; // if the outbox is full, the next check tries again
            }

            _sent = entry;
        }

        outbox.WriteNow();
    }
}
