namespace Mesh.Administration;

/// <summary>The latest report of one node about itself, updated with each answer. Not thread-safe.</summary>
internal sealed class NodeReport
{
    /// <summary>Reports older than this are stale.</summary>
    public static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(3);

    // How long a query may be pending before its node counts as silent.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    // A larger clock offset usually means a slow answer. So it rises by at most MaxDrift per answer, for clocks that drift and
    // routes that change for good; beyond ClockJump it is accepted at once.
    private static readonly TimeSpan MaxDrift = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ClockJump = TimeSpan.FromSeconds(5);

    private TimeSpan? _offset; // this node's monotonic clock minus the other's
    private TimeSpan? _askedAt; // the first query since the last answer
    private TimeSpan? _answeredAt;
    private HistoryAnswer? _answer;
    private TimeSpan _receivedAt;
    private long _lastSample;
    private long _lastEvent;

    /// <summary>Its latest sample; null without a recent report.</summary>
    public Sample? LoadAt(TimeSpan now) => IsFresh(now) ? Load : null;

    /// <summary>Its latest answer; null when it is stale.</summary>
    public HistoryAnswer? AnswerAt(TimeSpan now) => IsFresh(now) ? _answer : null;

    private Sample? Load { get; set; }

    /// <summary>Time since its last answer, while a query to it is overdue; otherwise zero.</summary>
    public TimeSpan SilentFor(TimeSpan now) => _askedAt is { } asked && now - asked > Grace ? now - (_answeredAt ?? asked) : TimeSpan.Zero;

    /// <summary>Creates the next query.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="samples">Most samples to request.</param>
    public HistoryQuery CreateQuery(TimeSpan now, int samples)
    {
        _askedAt ??= now;
        return new(_answer?.Start, _lastSample, _lastEvent, samples);
    }

    /// <summary>Records that it answered, even if only that it can't.</summary>
    public void MarkAnswered(TimeSpan now) => (_askedAt, _answeredAt) = (null, now);

    /// <summary>Stores its report.</summary>
    public void Update(HistoryAnswer reply, TimeSpan now)
    {
        if (_answer?.Start != reply.Start)
        {
            (_offset, _lastSample, _lastEvent, Load) = (null, 0, 0, null);
        }

        (_answer, _receivedAt) = (reply, now);
        _offset = OffsetAfter(now - SecondsOf(reply.Seconds));
        _lastSample = reply.Samples.Select(one => one.Number).Append(_lastSample).Max();
        _lastEvent = reply.Happenings.Select(one => one.Number).Append(_lastEvent).Max();
        Load = reply.Samples.IsEmpty ? Load : reply.Samples[^1];
    }

    /// <summary>Converts a time on its clock to this node's monotonic clock; never later than now.</summary>
    public TimeSpan ToLocalTime(double seconds, TimeSpan now)
    {
        var moment = SecondsOf(seconds) + (_offset ?? TimeSpan.Zero);
        return moment < now ? moment : now;
    }

    private TimeSpan OffsetAfter(TimeSpan seen) =>
        _offset is not { } known || seen < known || seen - known > ClockJump ? seen : known + (seen - known < MaxDrift ? seen - known : MaxDrift);

    private bool IsFresh(TimeSpan now) => _answer is not null && now - _receivedAt <= FreshFor;

    // Values that no clock can have are limited to the longest plausible uptime.
    private static TimeSpan SecondsOf(double seconds) => TimeSpan.FromSeconds(Math.Clamp(seconds, 0, 1e9));
}
