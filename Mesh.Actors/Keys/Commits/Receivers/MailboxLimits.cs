using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>Keeps the mailboxes of keys bounded: sending to a full mailbox is refused. Thread-safe.</summary>
/// <remarks>
/// Counting on each send would cost more than the send. So the mailbox is counted for one message in 64; crowded mailboxes are remembered,
/// and then counted once a second.
/// </remarks>
/// <param name="clock">Determines when a count is outdated.</param>
internal sealed class MailboxLimits(TimeProvider clock)
{
    /// <summary>The mailbox limit, parked messages included, for messages that a caller's request sends.</summary>
    public const int ForCalls = 10_000;

    /// <summary>
    /// The mailbox limit for messages that a message or a reminder sends. The limit is higher, so that two mailboxes which callers have
    /// filled never deadlock.
    /// </summary>
    public const int ForMail = 10 * ForCalls;

    private const ulong GoldenRatio = 0x9E3779B97F4A7C15; // of 2^64
    private const int SampleShift = 64 - 6; // the shift that leaves the top 6 bits, which must be 0

    private static readonly TimeSpan CountLifetime = TimeSpan.FromSeconds(1);

    // This stays small, because each entry stands for thousands of rows in the store.
    private readonly ConcurrentDictionary<DurableKey, MailboxCount> _crowded = new();
    private long _sent;

    /// <summary>
    /// Whether the mailboxes of a service have no limit, because they hold events that no node can deliver. Those events would otherwise
    /// block their topics, and so the publishers and all other subscribers.
    /// </summary>
    public Func<string, bool> IsUnlimited { get; init; } = static _ => false;

    /// <summary>Returns the receivers to check. A key has only one job, so neither a job nor a cancellation can fail its sender.</summary>
    public static IEnumerable<DurableKey> SelectReceivers(IEnumerable<OutgoingMessage> messages) =>
        messages.Where(static message => message.Kind == WorkKind.Message).Select(static message => message.To);

    /// <summary>Returns an error if a receiver's mailbox is full; otherwise null.</summary>
    /// <param name="store">The store that holds the mailboxes.</param>
    /// <param name="receivers">The receiver of each message.</param>
    /// <param name="limit">The number of waiting messages at which a mailbox is full.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<string?> ValidateAsync(
        StateStore store, IEnumerable<DurableKey> receivers, int limit, CancellationToken cancellationToken)
    {
        foreach (var receiver in SelectForCounting(receivers))
        {
            if (await CountAsync(store, receiver, cancellationToken).ConfigureAwait(false) >= limit)
            {
                return DescribeFull(receiver, limit);
            }
        }

        return null;
    }

    /// <summary>Decides by earlier counts, and counts in the background. This is for a sender that must not wait for a connection.</summary>
    public string? ValidateWithoutWaiting(StateStore store, IEnumerable<DurableKey> receivers, int limit)
    {
        foreach (var receiver in SelectForCounting(receivers))
        {
            var isFull = _crowded.TryGetValue(receiver, out var known) && known.Waiting >= limit;
            _ = CountInBackgroundAsync(store, receiver);
            if (isFull)
            {
                return DescribeFull(receiver, limit);
            }
        }

        return null;
    }

    /// <summary>Forgets all counts, after the mailboxes were emptied.</summary>
    public void Clear() => _crowded.Clear();

    private static string DescribeFull(DurableKey receiver, int limit) =>
        $"the mailbox of {receiver} is full: {limit} messages are waiting, which is the maximum. Retry later, or spread "
        + "the messages over more keys. Delayed and parked messages count too: see \"pbm background status\".";

    /// <summary>
    /// Selects one message in 64 by its sequence number. Requests may send to the same keys in the same order each time, so a fixed
    /// stride could miss a key. Multiples of the golden ratio stay evenly spread among every second or every hundredth message.
    /// </summary>
    private static bool IsSampled(long number) => unchecked((ulong)number * GoldenRatio) >> SampleShift == 0;

    private IEnumerable<DurableKey> SelectForCounting(IEnumerable<DurableKey> receivers)
    {
        HashSet<DurableKey>? selected = null; // a shared commit may send many messages to one key, and each count is a round trip
        foreach (var receiver in receivers)
        {
            // The open steps bound the messages to a workflow limit. A refusal would hit releases, results and the starts of all tenants.
            if (receiver.Service == LimitStatus.Service)
            {
                continue;
            }

            var isSampled = IsSampled(Interlocked.Increment(ref _sent));
            if ((isSampled || _crowded.ContainsKey(receiver)) && !IsUnlimited(receiver.Service) && (selected ??= []).Add(receiver))
            {
                yield return receiver;
            }
        }
    }

    private async Task CountInBackgroundAsync(StateStore store, DurableKey key)
    {
        using var timeLimit = new CancellationTokenSource(BackgroundTimeouts.Load, clock);
        await CountAsync(store, key, timeLimit.Token).ConfigureAwait(false);
    }

    private async ValueTask<int> CountAsync(StateStore store, DurableKey key, CancellationToken cancellationToken)
    {
        var now = clock.Monotonic();
        if (_crowded.TryGetValue(key, out var known))
        {
            if (now - known.CountedAt < CountLifetime)
            {
                return known.Waiting;
            }

            _crowded[key] = known with { CountedAt = now }; // until this count is done, other senders use the previous count
        }

        try
        {
            var waiting = await store.CountMailAsync(key, ForMail, cancellationToken).ConfigureAwait(false);
            if (waiting >= ForCalls)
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
