using System.Collections.Immutable;

namespace Mesh.Workflows;

/// <summary>
/// The grants of a limit within the last period: a sliding window whose grants are grouped, so that its size is bounded. Pure.
/// </summary>
/// <remarks>A group counts until the period of its last grant is over, so the rate is never exceeded, and is at most 2% lower.</remarks>
/// <param name="Groups">The groups, oldest first. A stored format.</param>
internal sealed record RateWindow(ImmutableList<GrantGroup> Groups)
{
    private const int GroupsPerPeriod = 50;

    public static RateWindow Empty { get; } = new(ImmutableList<GrantGroup>.Empty);

    /// <summary>Drops the grants that no longer count. After the clock has jumped back, a grant counts from now.</summary>
    public RateWindow MoveTo(DateTimeOffset now, LimitRate rate)
    {
        var current = Groups.Where(group => group.Last + rate.Period > now);
        return Groups.Exists(group => group.Last > now || group.Last + rate.Period <= now)
            ? new([.. current.Select(group => group.Last > now ? new(now, now, group.Count) : group)])
            : this;
    }

    /// <summary>Returns when the next grant may be possible; null if it is possible now.</summary>
    public DateTimeOffset? FindPauseEnd(LimitRate rate) =>
        Groups.Sum(group => (long)group.Count) >= rate.Count ? Groups[0].Last + rate.Period : null;

    public RateWindow Add(DateTimeOffset now, LimitRate rate) =>
        Groups is [.., var last] && now - last.First < rate.Period / GroupsPerPeriod
            ? new(Groups.SetItem(Groups.Count - 1, last with { Last = now, Count = last.Count + 1 }))
            : new(Groups.Add(new(now, now, 1)));

    /// <summary>Takes back a grant that no attempt has used.</summary>
    public RateWindow Refund(DateTimeOffset grantedAt) =>
        Groups.FindIndex(group => group.First <= grantedAt && grantedAt <= group.Last && group.Count > 0) is var index and >= 0
            ? new(Groups.SetItem(index, Groups[index] with { Count = Groups[index].Count - 1 }))
            : this;
}

/// <summary>Grants that are close in time.</summary>
internal sealed record GrantGroup(DateTimeOffset First, DateTimeOffset Last, int Count);
