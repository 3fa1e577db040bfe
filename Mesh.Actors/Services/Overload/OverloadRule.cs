using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// Decides which calls one queue rejects (load shedding). After three calls have started late and timed out, a call may wait only a tenth
/// of its time, until the queue is empty. A caller's cancellation can count as a timeout. The rule has no clock and does no I/O. Thread-safe.
/// </summary>
/// <remarks>Decision 53 gives the reasons. A call that does not wait never reaches this class.</remarks>
internal sealed class OverloadRule
{
    public const int TimeoutsUntilShedding = 3;

    /// <summary>
    /// Shedding also ends after one deadline, or after this time if it had to resume. Workers that call in a loop never let the queue
    /// become empty, although they may all meet their deadlines.
    /// </summary>
    public static readonly TimeSpan MaxShedding = TimeSpan.FromMinutes(1);

    /// <summary>For this long after shedding has begun, a busy queue can shed again without losing further calls to timeouts.</summary>
    public static readonly TimeSpan RelapseWindow = TimeSpan.FromMinutes(5);

    private const int AveragedCalls = 8;
    private const int IdleBudgetsUntilOver = 3;
    private const int SpareCalls = 2;
    private const double RunTimeMargin = 1.2;
    private const double BurstShareOfBudget = 0.02;

    /// <summary>A caller that cancels after a shorter wait has lost interest, and not patience.</summary>
    private static readonly TimeSpan MinWaitBeforeCancellation = TimeSpan.FromMilliseconds(500);

    private InlineLock _gate;
    private TimeSpan _emptyAt;
    private TimeSpan _lastStartAt;
    private TimeSpan _shedsUntil = TimeSpan.MinValue;
    private TimeSpan _mayRelapseUntil = TimeSpan.MinValue;
    private TimeSpan _expectsRetriesUntil = TimeSpan.MinValue;
    private TimeSpan _shedBudget; // the longest budget that the queue has failed to meet
    private TimeSpan _patience = TimeSpan.MaxValue; // the time after which callers cancel, if that has begun the shedding
    private TimeSpan _firstCanceledAt = TimeSpan.MaxValue; // since the queue was empty
    private TimeSpan _lastCanceledAt = TimeSpan.MinValue;
    private TimeSpan _runTime; // the moving average of the calls that have succeeded
    private Timeouts _timeouts;

    /// <summary>Called when a call enters an empty queue, and when the waits so far were not caused by load.</summary>
    public void Restart(TimeSpan now)
    {
        using (_gate.Enter())
        {
            (_emptyAt, _shedsUntil, _timeouts, _firstCanceledAt) = (now, TimeSpan.MinValue, default, TimeSpan.MaxValue);
            if (now - _lastStartAt > IdleBudgetsUntilOver * _shedBudget)
            {
                _mayRelapseUntil = TimeSpan.MinValue;
            }
        }
    }

    public bool IsShedding(TimeSpan now)
    {
        using (_gate.Enter())
        {
            return now < _shedsUntil;
        }
    }

    /// <summary>Returns whether a call must leave the queue before its turn.</summary>
    public bool RejectsWaiting(in QueueWait wait, int callsBehind)
    {
        using (_gate.Enter())
        {
            return Rejects(wait, callsBehind);
        }
    }

    /// <summary>Returns whether a call is rejected when its turn has come.</summary>
    public bool RejectsStart(in QueueWait wait, int callsBehind)
    {
        using (_gate.Enter())
        {
            _lastStartAt = wait.LeftAt;
            if (IsRelapse(wait))
            {
                BeginShedding(wait.LeftAt, wait.Budget, MaxShedding, patience: TimeSpan.MaxValue);
            }

            return Rejects(wait, callsBehind);
        }
    }

    /// <summary>Called when a call that has waited and run has ended.</summary>
    /// <param name="wait">The call's wait.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="outcome">The outcome of the run.</param>
    /// <param name="isCanceled">Whether the call's token was canceled, so that no caller gets the answer.</param>
    /// <param name="hasWaitLimit">
    /// Whether the service has <c>max-queue-wait</c>. Otherwise a canceled run counts like any other, so that it cannot cause the
    /// rejection of patient callers.
    /// </param>
    public void OnEnded(in QueueWait wait, TimeSpan now, Outcome outcome, bool isCanceled, bool hasWaitLimit)
    {
        var runTime = now - wait.LeftAt;
        var isAnswered = outcome is Outcome.Replied or Outcome.Refused;

        // A commit, a nested call and a remote caller give up shortly before the deadline.
        var hasTimedOut = now >= (isAnswered ? wait.Deadline : wait.Deadline - wait.TenthOfBudget);
        using (_gate.Enter())
        {
            if (hasTimedOut)
            {
                if (wait.IsLate && wait.QueuedAt >= _emptyAt)
                {
                    AddTimeout(wait, now, patience: TimeSpan.MaxValue);
                }
            }
            else if (isCanceled && hasWaitLimit)
            {
                OnCanceled(wait, now);
            }
            else
            {
                _timeouts = _timeouts.Offset(runTime);
                if (isAnswered)
                {
                    _runTime = _runTime == TimeSpan.Zero ? runTime : _runTime + new TimeSpan((runTime - _runTime).Ticks / AveragedCalls);
                }
            }
        }
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    /// <summary>Runs that overlap count once, because one token can cancel many calls of a queue that is healthy.</summary>
    private void OnCanceled(in QueueWait wait, TimeSpan now)
    {
        var isLate = (wait with { Deadline = now }).IsLate && wait.Waited >= MinWaitBeforeCancellation;
        if (!isLate || wait.QueuedAt < _emptyAt || wait.LeftAt < _lastCanceledAt)
        {
            return;
        }

        // The cancellations of one burst prove nothing. A call that has arrived after the first cancellation shows that the overload lasts.
        (_firstCanceledAt, _lastCanceledAt) = (Min(_firstCanceledAt, now), now);
        if (wait.QueuedAt >= _firstCanceledAt || now < _mayRelapseUntil)
        {
            AddTimeout(wait, now, patience: now - wait.QueuedAt);
        }
    }

    private void AddTimeout(in QueueWait wait, TimeSpan now, TimeSpan patience)
    {
        _timeouts = _timeouts.Add(now - wait.LeftAt, wait.Budget, patience);
        if (_timeouts.Count == TimeoutsUntilShedding)
        {
            BeginShedding(now, _timeouts.Budget, duration: Min(_timeouts.Budget, _timeouts.Patience), _timeouts.Patience);
        }
    }

    private bool Rejects(in QueueWait wait, int callsBehind)
    {
        if (!IsExcess(wait) || IsSpare(wait, callsBehind))
        {
            return false;
        }

        _expectsRetriesUntil = wait.LeftAt + wait.Budget;
        return true;
    }

    /// <summary>Timeouts of short deadlines say nothing about a call that has more time. The margin allows for the network.</summary>
    private bool IsExcess(in QueueWait wait) =>
        wait.LeftAt < _shedsUntil && wait.Waited > Min(wait.TenthOfBudget, _patience / 10) && wait.Budget - _shedBudget <= wait.TenthOfBudget;

    /// <summary>A key with slow methods would often be idle if its last calls were rejected although they can still succeed.</summary>
    private bool IsSpare(in QueueWait wait, int callsBehind) => callsBehind < SpareCalls && _runTime > TimeSpan.Zero && HasTimeToRun(wait);

    private bool HasTimeToRun(in QueueWait wait) => wait.TimeLeft >= RunTimeMargin * _runTime;

    private bool IsRelapse(in QueueWait wait)
    {
        if (wait.LeftAt >= _mayRelapseUntil || wait.LeftAt < _shedsUntil)
        {
            return false;
        }

        // The run time is an estimate, which must not fail the calls of a burst. Rejected calls also return together, but are no new burst.
        var isInBurst = _emptyAt >= _expectsRetriesUntil && wait.QueuedAt - _emptyAt <= BurstShareOfBudget * wait.Budget;
        return !isInBurst && wait.IsLate && !HasTimeToRun(wait);
    }

    private void BeginShedding(TimeSpan now, TimeSpan budget, TimeSpan duration, TimeSpan patience)
    {
        _patience = patience;
        _shedBudget = now < _shedsUntil ? Max(_shedBudget, budget) : budget;
        (_shedsUntil, _mayRelapseUntil, _timeouts) = (Max(_shedsUntil, now + duration), now + RelapseWindow, default);
    }

    /// <summary>A series of calls that have started late and timed out.</summary>
    private readonly record struct Timeouts(int Count, TimeSpan Wasted, TimeSpan Budget, TimeSpan Patience)
    {
        public Timeouts Add(TimeSpan runTime, TimeSpan budget, TimeSpan patience) =>
            new(Count + 1, Wasted + runTime, Max(Budget, budget), Max(Patience, patience));

        /// <summary>Only as much useful work ends the series, because quick calls still succeed in a queue that has collapsed.</summary>
        public Timeouts Offset(TimeSpan runTime) => runTime >= Wasted ? default : this with { Wasted = Wasted - runTime };
    }
}
