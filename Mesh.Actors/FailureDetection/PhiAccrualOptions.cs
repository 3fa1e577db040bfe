namespace Mesh.FailureDetection;

/// <summary>The options of a <see cref="PhiAccrual"/> failure detector.</summary>
/// <param name="Threshold">
/// The phi at which the peer is considered unavailable. Must be above 0. At 8, one result in 10⁸ would be wrong if intervals were normally
/// distributed. A lower threshold detects failures faster, and causes more false positives.
/// </param>
/// <param name="MaxSamples">
/// The number of intervals that are kept, from 1 to 65,536. More samples give steadier results, but adapt more slowly.
/// </param>
/// <param name="MinDeviation">The minimum standard deviation. Must be above zero. A lower value makes phi rise faster.</param>
/// <param name="AcceptablePause">
/// The silence that is tolerated in addition to the mean interval. The pause delays every level of phi equally.
/// </param>
/// <param name="FirstInterval">The interval that is expected before any interval has been measured. Must be above zero.</param>
/// <param name="Pace">
/// The interval at which heartbeats arrive when the peer sends nothing else. With zero, every interval is recorded unchanged. See the
/// remarks of <see cref="PhiAccrual"/>.
/// </param>
internal sealed record PhiAccrualOptions(
    double Threshold,
    int MaxSamples,
    TimeSpan MinDeviation,
    TimeSpan AcceptablePause,
    TimeSpan FirstInterval,
    TimeSpan Pace)
{
    /// <summary>
    /// Returns an error message for each option that is out of range. Each message has the actual value and the allowed values.
    /// </summary>
    public IEnumerable<string> Faults()
    {
        if (!(Threshold > 0))
        {
            yield return $"The phi threshold is {Threshold}; it must be above 0.";
        }

        if (MaxSamples is < 1 or > IntervalHistory.MaxCapacity)
        {
            yield return $"The maximum number of samples is {MaxSamples}; it must be 1 to {IntervalHistory.MaxCapacity}.";
        }

        if (MinDeviation <= TimeSpan.Zero)
        {
            yield return $"The minimum deviation is {MinDeviation}; it must be above zero.";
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
