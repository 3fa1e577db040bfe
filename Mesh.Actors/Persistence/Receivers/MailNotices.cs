using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Persistence;

/// <summary>Makes a key check its mailbox, on whichever node it is. Completes after the check, or after a timeout.</summary>
internal delegate Task CheckMailbox(DurableKey key);

/// <summary>
/// Notifies keys of their mail, many keys at a time and without duplicates. Notifications that overflow or get lost are left to the next
/// round of the <see cref="MailDelivery.MailSweep"/>. Thread-safe.
/// </summary>
internal sealed class MailNotices(CheckMailbox checkMailbox)
{
    private const int MaxKeys = 10_000;
    private const int MaxInFlight = 1_024;

    private readonly Lock _gate = new();
    private readonly Queue<DurableKey> _waiting = new();
    private readonly Dictionary<DurableKey, Notice> _notices = []; // one for each key
    private int _workers;

    /// <summary>Notifies the receivers of messages, except the keys that the commit has already woken.</summary>
    public void Add(IReadOnlyList<OutgoingMessage> messages, IReadOnlySet<DurableKey>? wokenKeys = null)
    {
        foreach (var message in messages)
        {
            if (wokenKeys?.Contains(message.To) != true)
            {
                TryAdd(message.To, isNewMessage: true);
            }
        }
    }

    /// <summary>Notifies a key, unless a notification is already pending. Returns false if too many keys are queued.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isNewMessage">Whether the key must be notified again if a notification is already in flight.</param>
    public bool TryAdd(DurableKey key, bool isNewMessage)
    {
        lock (_gate)
        {
            if (_notices.TryGetValue(key, out var notice))
            {
                _notices[key] = notice == Notice.Queued || !isNewMessage ? notice : Notice.InFlightAndOutdated;
                return true;
            }

            if (_notices.Count == MaxKeys)
            {
                return false;
            }

            _notices[key] = Notice.Queued;
            _waiting.Enqueue(key);
            if (_workers == MaxInFlight)
            {
                return true;
            }

            _workers++;
        }

        // The worker must not inherit the execution context of the request that sent the message.
        WorkPool.Queue(static notices => _ = notices.WorkAsync(), this, preferLocal: true);
        return true;
    }

    private async Task WorkAsync()
    {
        while (TakeNext() is { } key)
        {
            await checkMailbox(key).ConfigureAwait(false);
            lock (_gate)
            {
                if (_notices.Remove(key, out var notice) && notice == Notice.InFlightAndOutdated)
                {
                    _notices[key] = Notice.Queued;
                    _waiting.Enqueue(key);
                }
            }
        }
    }

    private DurableKey? TakeNext()
    {
        lock (_gate)
        {
            if (_waiting.TryDequeue(out var key))
            {
                _notices[key] = Notice.InFlight;
                return key;
            }

            _workers--;
            return null;
        }
    }

    private enum Notice
    {
        Queued,
        InFlight,

        /// <summary>The notification is in flight, and a message was stored after it began.</summary>
        InFlightAndOutdated,
    }
}
