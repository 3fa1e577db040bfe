namespace Mesh.Faults.Records;

/// <summary>An interval of the machine's monotonic clock, in nanoseconds.</summary>
internal readonly record struct Span(long From, long To)
{
    /// <summary>How many nanoseconds two intervals overlap; 0 or more.</summary>
    internal long Overlap(Span other) => Math.Max(0, Math.Min(To, other.To) - Math.Max(From, other.From));

    /// <summary>How many of its nanoseconds lie in at least one of these.</summary>
    internal long CoveredBy(IEnumerable<Span> others)
    {
        var (whole, rest, covered) = (this, this, 0L);
        foreach (var other in others.Where(other => whole.Overlap(other) > 0).OrderBy(other => other.From))
        {
            covered += rest.Overlap(other);
            rest = rest with { From = Math.Max(rest.From, other.To) };
        }

        return covered;
    }
}
