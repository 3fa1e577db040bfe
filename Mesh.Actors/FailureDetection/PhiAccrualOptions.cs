using System.ComponentModel;

namespace Mesh.FailureDetection;

/// <summary>Options of a <see cref="PhiAccrual"/>.</summary>
/// <param name="Threshold">
/// Phi at or above which the peer counts as unavailable; above 0. At 8, one verdict in 10⁸ would be wrong if intervals were
/// normally distributed; a lower threshold detects faster and is wrong more often.
/// </param>
/// <param name="MaxSamples">Number of intervals kept; 1 to 65,536. More are steadier, but slower to adapt to a new pace.</param>
/// <param name="MinDeviation">Lower bound of the standard deviation; above zero. Lower makes phi rise more steeply.</param>
/// <param name="AcceptablePause">Silence tolerated on top of the mean interval. It delays every level of phi equally.</param>
/// <param name="FirstInterval">The interval expected before any was measured; above zero.</param>
/// <param name="Pace">
/// Interval at which heartbeats arrive even if the peer sends nothing else; zero records every interval as it is. See the remarks
/// of <see cref="PhiAccrual"/>.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PhiAccrualOptions(
    double Threshold,
    int MaxSamples,
    TimeSpan MinDeviation,
    TimeSpan AcceptablePause,
    TimeSpan FirstInterval,
    TimeSpan Pace)
{
    /// <summary>Returns a message for every value out of range, with the value found and the values allowed.</summary>
    public IEnumerable<string> Faults()
    {
        if (!(Threshold > 0))
        {
            yield return $"The phi threshold is {Threshold}; it must be above 0.";
        }

        if (MaxSamples is < 1 or > IntervalHistory.MaxCapacity)
        {
            yield return $"The samples are {MaxSamples}; they must be 1 to {IntervalHistory.MaxCapacity}.";
        }

        if (MinDeviation <= TimeSpan.Zero)
        {
            yield return $"The least deviation is {MinDeviation}; it must be above zero.";
        }

        if (AcceptablePause < TimeSpan.Zero)
        {
            yield return $"The acceptable pause is {AcceptablePause}; it must be zero or more.";
        }

        if (FirstInterval <= TimeSpan.Zero)
        {
            yield return $"The first interval is {FirstInterval}; it must be above zero.";
        }

        if (Pace < TimeSpan.Zero)
        {
            yield return $"The pace is {Pace}; it must be zero or more.";
        }
    }
}
