namespace Mesh.Services;

/// <summary>
/// Decides whether one queue is overloaded: it is late, and keeps growing. Only an overloaded queue rejects its late calls. The rule has no
/// clock and does no I/O, and the queue's lock guards it. All times are readings of <see cref="QueueWaitLimit.Now"/>.
/// </summary>
/// <remarks>Decision 60 gives the reasons. A call that finds no queue never reaches this class.</remarks>
internal sealed class OverloadRule
{
    /// <summary>How many checks must find the queue longer than before.</summary>
    public const int RisesUntilOverloaded = 3;

    /// <summary>The minimum time between two checks.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(750);

    /// <summary>An overload is over when nothing has been rejected for this long.</summary>
    public static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(10);

    /// <summary>An answer offsets 5% more than an arrival, so that the queue of a fixed number of workers does not grow by chance.</summary>
    private const int ArrivalWeight = 20;

    private const int AnswerWeight = 21;

    private TimeSpan? _checkedAt; // null unless the growth is being counted
    private long _growth; // the weight of the arrivals minus that of the answers, since the count began
    private long _peak; // the highest growth at a check
    private int _rises;
    private TimeSpan _overloadedUntil = TimeSpan.MinValue;

    /// <summary>Whether a check has found growth that the queue has not yet worked off. The queue may still hold only a burst.</summary>
    public bool HasGrown => _checkedAt is not null && _rises > 0;

    public bool IsOverloaded(TimeSpan now) => now < _overloadedUntil;

    /// <summary>Forgets the growth so far. Called when a call enters an empty queue, and when the growth was not caused by load.</summary>
    public void Restart() => _checkedAt = null;

    /// <summary>Called for each call that arrives, even if the queue is full.</summary>
    public void OnArrived() => _growth += ArrivalWeight;

    /// <summary>Called when a run ends while calls wait. The rule judges only here, so that one stall proves nothing.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="oldest">The wait of the first call in the queue.</param>
    /// <param name="isAnswered">Whether the run was of use to its caller.</param>
    public void OnEnded(TimeSpan now, in QueueWait oldest, bool isAnswered)
    {
        _growth -= isAnswered ? AnswerWeight : 0;
        if (!oldest.IsHalfLate(now))
        {
            Restart();
        }
        else if (_checkedAt is not { } checkedAt)
        {
            BeginCount(now);
        }
        else if (now - checkedAt >= CheckInterval)
        {
            Check(now, oldest.IsLate(now));
        }
    }

    /// <summary>Returns whether a waiting call is rejected. A rejection prolongs the overload.</summary>
    public bool Rejects(TimeSpan now, in QueueWait wait)
    {
        if (!IsOverloaded(now) || !wait.IsLate(now))
        {
            return false;
        }

        _overloadedUntil = now + CalmTime;
        return true;
    }

    private void BeginCount(TimeSpan now) => (_checkedAt, _growth, _peak, _rises) = (now, 0, 0, 0);

    private void Check(TimeSpan now, bool isLate)
    {
        _checkedAt = now;
        if (_growth <= 0)
        {
            BeginCount(now);
        }
        else if (_growth > _peak)
        {
            _peak = _growth;
            _rises++;
            if (isLate && _rises >= RisesUntilOverloaded)
            {
                _overloadedUntil = now + CalmTime;
            }
        }
    }
}
