using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Keeps the mailboxes of keys bounded: sending to a full one is refused. Thread-safe.</summary>
/// <remarks>
/// Counting on each send would cost more than the send. So the mailbox is counted for one message in 64; crowded mailboxes are remembered,
/// and then counted once a second.
/// </remarks>
/// <param name="clock">Says when to count again.</param>
internal sealed class MailboxLimits(TimeProvider clock)
{
    private const ulong GoldenRatio = 0x9E3779B97F4A7C15; // of 2^64
    private const int CountedShare = 64 - 6; // the shift that leaves the top 6 bits, which must be 0

    private static readonly TimeSpan CountHolds = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<DurableKey, Crowd> _crowds = new(); // each has thousands of rows in the store, so there are few
    private long _sent;

    /// <summary>Says why messages can't be sent for now, or returns null.</summary>
    /// <param name="store">Where the mailboxes are.</param>
    /// <param name="sent">The messages.</param>
    /// <param name="most">How many messages may wait in a mailbox that gets another one.</param>
    /// <param name="giveUp">Cancels the wait.</param>
    public async ValueTask<string?> ValidateAsync(StateStore store, IEnumerable<OutgoingMessage> sent, int most, CancellationToken giveUp)
    {
        foreach (var message in sent)
        {
            var isCounted = IsCounted(Interlocked.Increment(ref _sent));
            if ((isCounted || _crowds.ContainsKey(message.To)) && await CountAsync(store, message.To, giveUp).ConfigureAwait(false) >= most)
            {
                return $"{most} messages wait for {message.To} already, which is the maximum. Retry later, or spread the "
                    + "messages over more keys. Parked messages count too: see \"pbm state parked\".";
            }
        }

        return null;
    }

    /// <summary>
    /// Whether a message has its mailbox counted, by its number among all messages. Multiples of the golden ratio are spread evenly, so
    /// that it is one of 64 also among every second, or every hundredth: requests may send to the same keys in the same order each time.
    /// </summary>
    private static bool IsCounted(long number) => unchecked((ulong)number * GoldenRatio) >> CountedShare == 0;

    private async ValueTask<int> CountAsync(StateStore store, DurableKey key, CancellationToken giveUp)
    {
        var now = clock.Monotonic();
        if (_crowds.TryGetValue(key, out var known))
        {
            if (now - known.CountedAt < CountHolds)
            {
                return known.Waiting;
            }

            _crowds[key] = known with { CountedAt = now }; // until this count is done, others use the old one
        }

        try
        {
            var waiting = await store.CountMailAsync(key, MailRules.MailboxLimitForMail, giveUp).ConfigureAwait(false);
            if (waiting >= MailRules.MailboxLimit)
            {
                _crowds[key] = new(waiting, now);
            }
            else
            {
                _crowds.TryRemove(key, out _);
            }

            return waiting;
        }
        catch (StoreUnavailableException)
        {
            return 0; // the commit says what is wrong
        }
    }

    private readonly record struct Crowd(int Waiting, TimeSpan CountedAt);
}
