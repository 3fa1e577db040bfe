namespace Mesh.Faults.Records;

/// <summary>An interval of the machine's monotonic clock, in nanoseconds.</summary>
internal readonly record struct Span(long From, long To)
{
    /// <summary>How many nanoseconds two intervals overlap; 0 or more.</summary>
    internal long Overlap(Span other) => Math.Max(0, Math.Min(To, other.To) - Math.Max(From, other.From));
}
