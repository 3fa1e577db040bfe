namespace Mesh.Membership;

/// <summary>Places members on a ring: the number of a member's points is proportional to its weight.</summary>
internal static class RingPlacement
{
    // Limits the cost of a wrong setting: 2²⁶ points take about a gigabyte.
    private const long MaxPoints = 1 << 26;

    /// <summary>Returns the points of these members, which must be sorted and valid.</summary>
    /// <exception cref="ArgumentException">There would be more than 2²⁶ points.</exception>
    public static RingPoints Points(RingMember[] members, int pointsPerWeight)
    {
        var count = members.Sum(m => (long)m.Weight) * pointsPerWeight;
        if (count > MaxPoints)
        {
            throw new ArgumentException(
                $"The ring would have {count} points ({members.Length} members, {pointsPerWeight} points per weight); the maximum is "
                + $"{MaxPoints}.",
                nameof(members));
        }

        var points = new RingPoint[count];
        var start = 0;
        for (var i = 0; i < members.Length; i++)
        {
            var length = members[i].Weight * pointsPerWeight;
            RingHash.WritePoints(members[i].Name, i, points.AsSpan(start, length));
            start += length;
        }

        return new RingPoints(points);
    }
}
