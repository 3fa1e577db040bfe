using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Lets one suspect at a time run on a node. A suspect is a message or reminder that may have crashed a process. Thread-safe.
/// </summary>
/// <remarks>
/// After a crash, hundreds of keys may have a suspect, so the keys wait in a queue. If they all polled the store, the running suspect
/// would wait behind their queries. A second crash would then be likely to interrupt it, and would park it.
/// </remarks>
internal sealed class Suspects(StateStore store, TimeProvider clock)
{
    /// <summary>One key loads its suspect while another one commits.</summary>
    private const int MaxConcurrentTurns = 2;

    /// <summary>A key that is busy with its callers lets the next one go after this time.</summary>
    private static readonly TimeSpan MaxTurnWait = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan RetentionTime = TimeSpan.FromHours(1);

    private readonly FifoSemaphore _turnSlots = store.NewSemaphore(MaxConcurrentTurns);
    private readonly ConcurrentDictionary<(DurableKey, MessageName), TimeSpan> _firstSeen = new(); // monotonic time
    private TaskCompletionSource? _running;

    /// <summary>Lets a suspect run if no other one does; <see cref="End"/> must follow.</summary>
    public bool TryBegin() => Interlocked.CompareExchange(ref _running, new(store.Resumption), null) is null;

    /// <summary>Called when the suspect's outcome is stored.</summary>
    public void End() => Interlocked.Exchange(ref _running, null)?.SetResult();

    /// <summary>Gives a key another mailbox turn, after the keys ahead of it and when no suspect is running.</summary>
    public async Task QueueAsync(Func<Task> requestTurn, CancellationToken stopping)
    {
        if (!await _turnSlots.TakeAsync(stopping).ConfigureAwait(false))
        {
            return;
        }

        try
        {
            var end = Volatile.Read(ref _running)?.Task ?? Task.CompletedTask;
            await end.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!stopping.IsCancellationRequested)
            {
                await requestTurn().WaitAsync(MaxTurnWait, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            _turnSlots.Release();
        }
    }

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
