using System.ComponentModel;

namespace Mesh.FailureDetection;

/// <summary>
/// Phi accrual failure detector: phi = −log₁₀ of the probability that a living peer with this history is silent for so long.
/// </summary>
/// <remarks>
/// <para>
/// Hayashibara et al., "The φ accrual failure detector", 2004, with the logistic approximation of the normal distribution that
/// Akka uses. With a pace of zero its verdicts equal those of Akka's detector. Pure and not thread-safe; times are readings of
/// one monotonic clock.
/// </para>
/// <para>
/// A busy peer sends a thousand messages a second, an idle one only pongs. If each interval counted, one busy second would fill
/// the history with milliseconds, and the first idle interval would look like a failure. So, given a pace, silence is still
/// measured from the last message, but the history records only the longest silence in each half of a pace, and at least the
/// pace. It then shows how much longer than the pace the peer was ever silent, and covers as much time when busy as when idle;
/// messages that come early don't change it.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PhiAccrual
{
    private readonly PhiAccrualOptions _options;
    private readonly IntervalHistory _history;
    private readonly TimeSpan _slot;
    private TimeSpan? _heardAt;
    private TimeSpan _slotStartedAt;
    private TimeSpan _longestInSlot;

    /// <summary>Creates a detector without history.</summary>
    /// <exception cref="ArgumentException">An option is out of range; the message lists all such options.</exception>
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

    /// <summary>Whether a heartbeat arrived since the start or the last <see cref="Reset"/>.</summary>
    public bool IsMonitoring => _heardAt is not null;

    /// <summary>The suspicion level: 0 upward, never NaN; 0 before the first heartbeat.</summary>
    /// <param name="now">A time before the last heartbeat counts as that heartbeat's.</param>
    public double PhiAt(TimeSpan now) =>
        _heardAt is { } heardAt
            ? PhiOf(
                Math.Max(0, now.Ticks - heardAt.Ticks),
                _history.MeanTicks + _options.AcceptablePause.Ticks,
                Math.Max(_history.DeviationTicks, _options.MinDeviation.Ticks))
            : 0;

    /// <summary>Whether phi is below the threshold.</summary>
    public bool IsAvailable(TimeSpan now) => PhiAt(now) < _options.Threshold;

    /// <summary>Records a heartbeat: any message that proves the peer alive.</summary>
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

    /// <summary>Restarts the measurement of silence without recording it, for silence that this node caused itself.</summary>
    public void Excuse(TimeSpan now)
    {
        if (IsMonitoring)
        {
            StartSlot(now);
            _heardAt = now;
        }
    }

    /// <summary>Clears all history, as for a new connection.</summary>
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
