using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// Notifies keys of their mail, many keys at a time and without duplicates. Notifications that overflow or get lost are left to the
/// <see cref="Background.MailSweep"/>. Thread-safe.
/// </summary>
/// <remarks>A key replies after its mailbox turn, so the limit of notifications in flight also limits the turns that they cause.</remarks>
/// <param name="checkMailbox">Sends a notification.</param>
/// <param name="findLimit">Returns the maximum number of notifications in flight; null for the default.</param>
internal sealed class NoticeLane(CheckMailbox checkMailbox, Func<int?> findLimit)
{
    public const int MaxKeys = 10_000;

    private const int DefaultLimit = 1_024;

    private readonly Lock _gate = new();
    private readonly SendQueue _waiting = new();
    private readonly Dictionary<DurableKey, Notice> _notices = []; // one for each key
    private int _workers;

    /// <inheritdoc cref="Telemetry.NodeContext.Tracker"/>
    public WorkTracker? Tracker { get; init; }

    /// <summary>The number of keys whose notification has not been sent.</summary>
    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count;
            }
        }
    }

    private int Limit => findLimit() ?? DefaultLimit;

    /// <summary>Notifies the receivers of one send. If too many keys wait, the largest sends lose keys, so a small send always fits.</summary>
    /// <returns>A task that completes when the first of these notifications is sent; null if the send does not wait for others.</returns>
    public Task? Add(IEnumerable<DurableKey> keys)
    {
        TaskCompletionSource? firstTurn;
        int newWorkers;
        lock (_gate)
        {
            var added = new List<DurableKey>(1);
            foreach (var key in keys)
            {
                if (!TryJoin(key, isNewMessage: true) && _waiting.Sends < MaxKeys)
                {
                    _notices[key] = Notice.Queued;
                    added.Add(key);
                }
            }

            if (added.Count == 0)
            {
                return null;
            }

            newWorkers = ReserveWorkers(added.Count);
            firstTurn = newWorkers == 0 ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
            _waiting.Add(added, firstTurn);
            while (_waiting.Count > MaxKeys && _waiting.HalveLargest() is { Count: > 0 } dropped)
            {
                Tracker?.HasStrandedMail = true;
                dropped.ForEach(key => _notices.Remove(key));
            }
        }

        StartWorkers(newWorkers);
        return firstTurn?.Task;
    }

    /// <summary>Notifies a key, unless a notification is already pending. Returns false if too many keys are queued.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isNewMessage">Whether the key must be notified again if a notification is already in flight.</param>
    public bool TryAdd(DurableKey key, bool isNewMessage)
    {
        int newWorkers;
        lock (_gate)
        {
            if (TryJoin(key, isNewMessage))
            {
                return true;
            }

            if (_notices.Count >= MaxKeys)
            {
                return false;
            }

            Enqueue(key);
            newWorkers = ReserveWorkers(1);
        }

        StartWorkers(newWorkers);
        return true;
    }

    /// <summary>Returns whether the key already has a notification.</summary>
    private bool TryJoin(DurableKey key, bool isNewMessage)
    {
        if (!_notices.TryGetValue(key, out var notice))
        {
            return false;
        }

        _notices[key] = notice == Notice.Queued || !isNewMessage ? notice : Notice.InFlightAndOutdated;
        return true;
    }

    private void Enqueue(DurableKey key)
    {
        _notices[key] = Notice.Queued;
        _waiting.Add([key], firstTurn: null);
    }

    private int ReserveWorkers(int keys)
    {
        var count = Math.Clamp(Limit - _workers, 0, keys);
        _workers += count;
        return count;
    }

    private void StartWorkers(int count)
    {
        using var tracked = Tracker?.Enter();
        for (; count > 0; count--)
        {
            // The worker must not inherit the execution context of the request that sent the message.
            WorkPool.Queue(static lane => _ = lane.WorkAsync(), this, preferLocal: true);
        }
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
                    Enqueue(key);
                }
            }
        }
    }

    private DurableKey? TakeNext()
    {
        lock (_gate)
        {
            if (_workers <= Limit && _waiting.Take() is { } key)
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
