using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Measures the <see cref="MailRules.ParkGracePeriod"/> of messages that have reached the crash limit. Thread-safe.</summary>
internal sealed class ParkGrace(TimeProvider clock)
{
    private static readonly TimeSpan RetentionTime = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<(DurableKey, MessageName), TimeSpan> _firstSeen = new(); // monotonic time

    /// <summary>
    /// Returns whether a message that is about to be parked may still be running on the key's previous owner. That node records the
    /// message's outcome even after it has lost its claim.
    /// </summary>
    public bool MayStillRun(in DurableKey key, MessageName message)
    {
        var now = clock.Monotonic();
        var since = _firstSeen.GetOrAdd((key, message), now);
        foreach (var stale in _firstSeen.Where(seen => now - seen.Value > RetentionTime))
        {
            _firstSeen.TryRemove(stale);
        }

        return now - since < MailRules.ParkGracePeriod;
    }

    /// <summary>Called when a message runs or is parked, so that its next grace period starts from the beginning.</summary>
    public void Forget(in DurableKey key, MessageName message)
    {
        if (!_firstSeen.IsEmpty)
        {
            _firstSeen.TryRemove((key, message), out _);
        }
    }
}
