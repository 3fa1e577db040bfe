using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The messages and reminders on one node that may have ended a process. They run one at a time. Thread-safe.</summary>
/// <remarks>
/// After a crash hundreds of keys may have one. They wait in a queue: if all asked the store again and again, the one that runs would wait
/// behind them, and the next crash would still find a suspect at work, and park it.
/// </remarks>
internal sealed class Suspects(StateStore store, TimeProvider clock)
{
    /// <summary>One key loads its suspect while another one commits.</summary>
    private const int KeysAtOnce = 2;

    /// <summary>A key that is busy with its callers lets the next one go after this time.</summary>
    private static readonly TimeSpan LongestLook = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ForgottenAfter = TimeSpan.FromHours(1);

    private readonly FifoSemaphore _looking = store.NewSemaphore(KeysAtOnce);
    private readonly ConcurrentDictionary<(DurableKey, MessageName), TimeSpan> _firstSeen = new(); // monotonic time
    private TaskCompletionSource? _running;

    /// <summary>Lets a suspect run if no other one does; <see cref="End"/> must follow.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _running, new(store.Resumption), null) is null;

    /// <summary>Called when the store knows how it has ended.</summary>
    public void End() => Interlocked.Exchange(ref _running, null)?.SetResult();

    /// <summary>Lets a key look at its mail again when those before it have, and no suspect runs.</summary>
    public async Task QueueAsync(Func<Task> look, CancellationToken stopping)
    {
        if (!await _looking.TakeAsync(stopping).ConfigureAwait(false))
        {
            return;
        }

        try
        {
            var end = Volatile.Read(ref _running)?.Task ?? Task.CompletedTask;
            await end.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stopping.IsCancellationRequested)
            {
                await look().WaitAsync(LongestLook, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            _looking.Release();
        }
    }

    /// <summary>
    /// Whether a message that is due to be parked may still run on the node that had its key before. That node stores its end, even without
    /// the claim.
    /// </summary>
    public bool MayStillRun(in DurableKey key, MessageName message)
    {
        var now = clock.Monotonic();
        var since = _firstSeen.GetOrAdd((key, message), now);
        foreach (var stale in _firstSeen.Where(seen => now - seen.Value > ForgottenAfter))
        {
            _firstSeen.TryRemove(stale);
        }

        return now - since < MailRules.ParkGracePeriod;
    }

    /// <summary>Called when a message runs or is parked: the next time it gets the whole wait again.</summary>
    public void Forget(in DurableKey key, MessageName message)
    {
        if (!_firstSeen.IsEmpty)
        {
            _firstSeen.TryRemove((key, message), out _);
        }
    }
}
