using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>
/// Keeps one workflow's starts from asking a limit faster than the limit reads its mailbox. Each limit has a <see cref="StartGate"/>,
/// which is paused while that mailbox is long. Thread-safe.
/// </summary>
/// <remarks>
/// A turn that stores a result or a signal cannot wait at that gate. If such turns ask a limit, its pauses hold all starts of the workflow.
/// </remarks>
/// <param name="service">The workflow.</param>
/// <param name="places">See <see cref="WorkflowSettings.ConcurrentStarts"/>.</param>
/// <param name="clock">The clock of the time limits.</param>
/// <param name="log">The node's log.</param>
/// <param name="calls">Runs background work.</param>
/// <param name="isBehindAsync">See <see cref="MailboxReader.IsLimitBehindAsync"/>.</param>
internal sealed class StartPacing(
    string service, int places, TimeProvider clock, ThrottledLog log, BackgroundCalls calls, Func<string, Task<bool>> isBehindAsync)
{
    /// <summary>A check costs a round trip, so the mailbox is checked only after this many asks.</summary>
    public const int AsksPerCheck = 16;

    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A pause is logged after this many checks, which take at least five seconds.</summary>
    private const int LoggedChecks = 100;

    private readonly ConcurrentDictionary<string, PacedLimit> _limits = new();
    private readonly StartGate _allStarts = new(service, int.MaxValue, clock, ThrottledLog.None, calls.Run);
    private readonly Lock _holdsLock = new();
    private int _holds; // the number of limits that have paused _allStarts

    /// <summary>The number of starts that wait.</summary>
    public int Waiting => _allStarts.Waiting + _limits.Values.Sum(limit => limit.Gate.Waiting);

    /// <summary>Whether a start must call <see cref="WaitForLimitsAsync"/> before its method runs.</summary>
    public bool HoldsAllStarts => Volatile.Read(ref _holds) > 0;

    /// <summary>Waits until no limit holds all starts.</summary>
    /// <param name="timeLeft">The time until the start's deadline.</param>
    public async ValueTask WaitForLimitsAsync(TimeSpan timeLeft) => (await _allStarts.EnterAsync("", timeLeft).ConfigureAwait(false))();

    /// <summary>Whether the pauses of a limit hold all starts.</summary>
    public bool HasUnpacedAsks(string limitName) => GetLimit(limitName).HasUnpacedAsks;

    /// <summary>Counts an ask that was committed without <see cref="EnterAsync"/>.</summary>
    public void OnUnpacedAsk(string limitName)
    {
        var limit = GetLimit(limitName);
        limit.HasUnpacedAsks = true;
        CountAsks(limit, 1);
    }

    /// <summary>Waits until a turn may commit its asks. Returns the action that must run after that commit.</summary>
    /// <param name="ticket">The first of the turn's new tickets.</param>
    /// <param name="asks">The number of those tickets.</param>
    /// <param name="timeLeft">The time until the turn's deadline.</param>
    public async ValueTask<Action> EnterAsync(SlotTicket ticket, int asks, TimeSpan timeLeft)
    {
        var limit = GetLimit(ticket.Limit);
        var free = await limit.Gate.EnterAsync(ticket.Partition ?? "", timeLeft).ConfigureAwait(false);
        return () =>
        {
            CountAsks(limit, asks);
            free();
        };
    }

    private PacedLimit GetLimit(string name) => _limits.GetOrAdd(name, key => new(key, new(service, places, clock, log, calls.Run)));

    private void CountAsks(PacedLimit limit, int asks)
    {
        if (limit.TryBeginCheck(asks))
        {
            calls.Run(() => PauseWhileBehindAsync(limit));
        }
    }

    private void ChangeHolds(int change)
    {
        lock (_holdsLock)
        {
            if (Interlocked.Add(ref _holds, change) > 0)
            {
                _allStarts.Pause();
            }
            else
            {
                _allStarts.Resume();
            }
        }
    }

    private async Task PauseWhileBehindAsync(PacedLimit limit)
    {
        var isBehind = await isBehindAsync(limit.Name).ConfigureAwait(false);
        var holdsAllStarts = isBehind && HasUnpacedAsks(limit.Name);
        if (holdsAllStarts)
        {
            ChangeHolds(1);
        }

        for (var checks = 1; isBehind; checks++)
        {
            limit.Gate.Pause();
            await Task.Delay(CheckInterval, clock).ConfigureAwait(false);
            if (limit.Gate.Waiting == 0 && !(holdsAllStarts && _allStarts.Waiting > 0))
            {
                break; // an idle node does not poll
            }

            if (checks >= LoggedChecks)
            {
                log.Of(service).LimitBehind(service, limit.Name);
            }

            isBehind = await isBehindAsync(limit.Name).ConfigureAwait(false);
        }

        if (holdsAllStarts)
        {
            ChangeHolds(-1);
        }

        limit.Gate.Resume(); // first, because the next check may pause the gate again
        limit.EndCheck(isBehind);
    }

    private sealed class PacedLimit(string name, StartGate gate)
    {
        private readonly Lock _lock = new();
        private long _uncheckedAsks;
        private bool _isChecking;

        public string Name => name;

        public StartGate Gate => gate;

        /// <summary>Whether a turn has ever asked this limit without passing its gate.</summary>
        public bool HasUnpacedAsks { get; set; }

        /// <summary>Counts committed asks, and returns whether the caller must check the mailbox.</summary>
        public bool TryBeginCheck(int asks)
        {
            lock (_lock)
            {
                _uncheckedAsks += asks;
                if (_isChecking || _uncheckedAsks < AsksPerCheck)
                {
                    return false;
                }

                (_isChecking, _uncheckedAsks) = (true, 0);
                return true;
            }
        }

        /// <summary>If the limit is still behind, the next ask leads to another check.</summary>
        public void EndCheck(bool isBehind)
        {
            lock (_lock)
            {
                _isChecking = false;
                _uncheckedAsks += isBehind ? AsksPerCheck : 0;
            }
        }
    }
}
