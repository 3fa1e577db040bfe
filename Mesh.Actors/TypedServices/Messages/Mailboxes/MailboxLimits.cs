using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Keeps the mailboxes of keys bounded: sending to a full one is refused. Thread-safe.</summary>
/// <remarks>
/// Counting on each send would cost more than the send. So the mailbox is counted for one message in 64; crowded mailboxes are remembered,
/// and then counted once a second.
/// </remarks>
/// <param name="clock">Determines when a count is outdated.</param>
internal sealed class MailboxLimits(TimeProvider clock)
{
    private const ulong GoldenRatio = 0x9E3779B97F4A7C15; // of 2^64
    private const int SampleShift = 64 - 6; // the shift that leaves the top 6 bits, which must be 0

    private static readonly TimeSpan CountLifetime = TimeSpan.FromSeconds(1);

    // This stays small, because each entry stands for thousands of rows in the store.
    private readonly ConcurrentDictionary<DurableKey, MailboxCount> _crowded = new();
    private long _sent;

    /// <summary>Returns an error if a receiver's mailbox is full; otherwise null.</summary>
    /// <param name="store">The store that holds the mailboxes.</param>
    /// <param name="sent">The messages.</param>
    /// <param name="limit">The number of waiting messages at which a mailbox is full.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<string?> ValidateAsync(
        StateStore store, IEnumerable<OutgoingMessage> sent, int limit, CancellationToken cancellationToken)
    {
        HashSet<DurableKey>? counted = null; // a shared commit may send many messages to one key, and each count is a round trip
        foreach (var message in sent)
        {
            var isSampled = IsSampled(Interlocked.Increment(ref _sent));
            if ((isSampled || _crowded.ContainsKey(message.To))
                && (counted ??= []).Add(message.To)
                && await CountAsync(store, message.To, cancellationToken).ConfigureAwait(false) >= limit)
            {
                return $"the mailbox of {message.To} is full: {limit} messages are waiting, which is the maximum. Retry later, or spread "
                    + "the messages over more keys. Parked messages count too: see \"pbm state parked\".";
            }
        }

        return null;
    }

    /// <summary>
    /// Selects one message in 64 by its sequence number. Requests may send to the same keys in the same order each time, so a fixed
    /// stride could miss a key. Multiples of the golden ratio stay evenly spread among every second or every hundredth message.
    /// </summary>
    private static bool IsSampled(long number) => unchecked((ulong)number * GoldenRatio) >> SampleShift == 0;

    private async ValueTask<int> CountAsync(StateStore store, DurableKey key, CancellationToken cancellationToken)
    {
        var now = clock.Monotonic();
        if (_crowded.TryGetValue(key, out var known))
        {
            if (now - known.CountedAt < CountLifetime)
            {
                return known.Waiting;
            }

            _crowded[key] = known with { CountedAt = now }; // until this count is done, others use the old one
        }

        try
        {
            var waiting = await store.CountMailAsync(key, MailRules.MailboxLimitForMail, cancellationToken).ConfigureAwait(false);
            if (waiting >= MailRules.MailboxLimit)
            {
                _crowded[key] = new(waiting, now);
            }
            else
            {
                _crowded.TryRemove(key, out _);
            }

            return waiting;
        }
        catch (StoreUnavailableException)
        {
            return 0; // the commit reports the failure
        }
    }

    private readonly record struct MailboxCount(int Waiting, TimeSpan CountedAt);
}
