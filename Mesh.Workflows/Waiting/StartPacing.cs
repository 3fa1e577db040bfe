using System.Collections.Concurrent;
using Mesh.Persistence;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>
/// Keeps one workflow's starts from asking a limit faster than the limit reads its mailbox. Each limit has a <see cref="StartGate"/>,
/// which is paused while that mailbox is long. Thread-safe.
/// </summary>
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

    /// <summary>The number of starts that wait.</summary>
    public int Waiting => _limits.Values.Sum(limit => limit.Gate.Waiting);

    /// <summary>Waits until a turn may commit its asks. Returns the action that must run after that commit.</summary>
    /// <param name="ticket">The first of the turn's new tickets.</param>
    /// <param name="asks">The number of those tickets.</param>
    /// <param name="timeLeft">The time until the turn's deadline.</param>
    public async ValueTask<Action> EnterAsync(SlotTicket ticket, int asks, TimeSpan timeLeft)
    {
        var limit = _limits.GetOrAdd(ticket.Limit, name => new(name, new(service, places, clock, log, calls.Run)));
        var free = await limit.Gate.EnterAsync(ticket.Partition ?? "", timeLeft).ConfigureAwait(false);
        return () =>
        {
            if (limit.TryBeginCheck(asks))
            {
                calls.Run(() => PauseWhileBehindAsync(limit));
            }

            free();
        };
    }

    private async Task PauseWhileBehindAsync(PacedLimit limit)
    {
        var isBehind = await isBehindAsync(limit.Name).ConfigureAwait(false);
        for (var checks = 1; isBehind; checks++)
        {
            limit.Gate.Pause();
            await Task.Delay(CheckInterval, clock).ConfigureAwait(false);
            if (limit.Gate.Waiting == 0)
            {
                break; // an idle node does not poll
            }

            if (checks >= LoggedChecks)
            {
                log.Of(service).LimitBehind(service, limit.Name);
            }

            isBehind = await isBehindAsync(limit.Name).ConfigureAwait(false);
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
