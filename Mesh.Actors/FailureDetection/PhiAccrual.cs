namespace Mesh.FailureDetection;

/// <summary>
/// A phi accrual failure detector. Phi is −log₁₀ of the probability that a live peer with the recorded history stays silent for the current
/// length of time.
/// </summary>
/// <remarks>
/// <para>
/// The algorithm is from Hayashibara et al., "The φ accrual failure detector", 2004, with the logistic approximation of the normal
/// distribution that Akka.NET uses. With a pace of zero, the results equal those of the Akka.NET detector. This class does no I/O and is
/// not thread-safe. All times must come from one monotonic clock.
/// </para>
/// <para>
/// A busy peer sends a thousand messages per second, and an idle peer only answers pings. If every interval were recorded, one busy second
/// would fill the history with milliseconds, and the first idle interval would look like a failure. Therefore, when a pace is set, the
/// history records only the longest silence in each half of a pace, and never less than the pace. The current silence is still measured
/// from the last message. As a result, the history covers the same length of time for busy and idle peers, and early messages do not change
/// it.
/// </para>
/// </remarks>
internal sealed class PhiAccrual
{
    private readonly PhiAccrualOptions _options;
    private readonly IntervalHistory _history;
    private readonly TimeSpan _slot;
    private TimeSpan? _heardAt;
    private TimeSpan _slotStartedAt;
    private TimeSpan _longestInSlot;

    /// <summary>Creates a detector with an empty history.</summary>
    /// <exception cref="ArgumentException">One or more options are out of range. The message lists each invalid option.</exception>
    public PhiAccrual(PhiAccrualOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var faults = string.Join(' ', options.Faults());
        if (faults.Length > 0)
        {
            throw new ArgumentException(faults, nameof(options));
        }

        _options = options;
        _history = new IntervalHistory(options.MaxSamples);
        _slot = options.Pace / 2;
    }

    /// <summary>Whether a heartbeat has arrived since the detector was created or since the last <see cref="Reset"/>.</summary>
    public bool IsMonitoring => _heardAt is not null;

    /// <summary>
    /// Returns the suspicion level. The value is 0 or greater, and is never NaN. The value is 0 before the first heartbeat.
    /// </summary>
    /// <param name="now">The current monotonic time. A time before the last heartbeat is treated as the time of that heartbeat.</param>
    public double PhiAt(TimeSpan now) =>
        _heardAt is { } heardAt
            ? PhiOf(
                Math.Max(0, now.Ticks - heardAt.Ticks),
                _history.MeanTicks + _options.AcceptablePause.Ticks,
                Math.Max(_history.DeviationTicks, _options.MinDeviation.Ticks))
            : 0;

    /// <summary>Returns whether phi is below the threshold.</summary>
    public bool IsAvailable(TimeSpan now) => PhiAt(now) < _options.Threshold;

    /// <summary>Records a heartbeat, which is any message that proves that the peer is alive.</summary>
    public void Heard(TimeSpan now)
    {
        if (_heardAt is not { } heardAt)
        {
            Start(now);
            return;
        }

        // A clock that went back gives no interval: continue from its current time.
        if (now >= heardAt)
        {
            RecordSilence(now - heardAt, now);
        }
        else
        {
            StartSlot(now);
        }

        _heardAt = now;
    }

    /// <summary>
    /// Restarts the measurement of silence without recording an interval. Call this method after a pause of the local node.
    /// </summary>
    public void Excuse(TimeSpan now)
    {
        if (IsMonitoring)
        {
            StartSlot(now);
            _heardAt = now;
        }
    }

    /// <summary>Clears the history, for example for a new connection.</summary>
    public void Reset()
    {
        _heardAt = null;
        _history.Clear();
    }

    // Two intervals around the expected one, wide apart, so that a peer that was heard only once can become suspect too.
    private void Start(TimeSpan now)
    {
        var deviation = _options.FirstInterval / 4;
        _history.Add(_options.FirstInterval - deviation);
        _history.Add(_options.FirstInterval + deviation);
        StartSlot(now);
        _heardAt = now;
    }

    private void RecordSilence(TimeSpan silence, TimeSpan now)
    {
        // The path of nearly every message of a busy peer: it judges and computes nothing.
        var isShort = silence < _slot;
        if (!isShort && !IsAvailable(now))
        {
            // As in Akka: a silence that counted as a failure isn't one of the peer's usual intervals.
            StartSlot(now);
            return;
        }

        _longestInSlot = Max(_longestInSlot, silence);
        if (now - _slotStartedAt >= _slot)
        {
            _history.Add(Max(_longestInSlot, _options.Pace));
            StartSlot(now);
        }
    }

    private void StartSlot(TimeSpan now) => (_slotStartedAt, _longestInSlot) = (now, TimeSpan.Zero);

    // Akka computes −log₁₀(e / (1 + e)) with e = exp(−u), which equals log₁₀(1 + exp(u)). This form neither overflows nor
    // underflows, so phi keeps growing where Akka's becomes infinite. u ≈ the logit of the normal distribution at y.
    private static double PhiOf(double silence, double mean, double deviation)
    {
        var y = (silence - mean) / deviation;
        var u = y * (1.5976 + (0.070566 * y * y));
        return (Math.Max(u, 0) + Math.Log(1 + Math.Exp(-Math.Abs(u)))) / Math.Log(10);
    }

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
