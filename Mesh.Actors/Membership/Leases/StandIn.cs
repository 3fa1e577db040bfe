namespace Mesh.Membership;

/// <summary>
/// Decides whether a silent node has lost its right to answer from memory, so that another one may stand in for it. Pure.
/// </summary>
internal static class StandIn
{
    /// <summary>Returns the last moment at which a node certainly had no <see cref="ReadLease"/>; null if none is known.</summary>
    /// <param name="voters">The reports of the voters on that node, one each.</param>
    /// <param name="veto">See <see cref="VoterSet.Veto"/>.</param>
    /// <param name="readLease">How long that node's lease lasts.</param>
    public static TimeSpan? LastGap(ReadOnlySpan<VoterSilence> voters, int veto, TimeSpan readLease)
    {
        var window = LeaseGrantor.WindowOf(readLease);
        TimeSpan? last = null;
        foreach (var one in voters)
        {
            var silent = 0;
            foreach (var other in voters)
            {
                silent += other.GrantedBefore + window <= one.AskedAt && one.AskedAt <= other.AskedAt ? 1 : 0;
            }

            last = silent >= veto && !(last > one.AskedAt) ? one.AskedAt : last;
        }

        return last;
    }
}

/// <summary>A voter's report of its last grant to a node, on the clock of the node that asked.</summary>
/// <param name="GrantedBefore">The voter has granted none since this time.</param>
/// <param name="AskedAt">When the request was sent; the voter answered later.</param>
internal readonly record struct VoterSilence(TimeSpan GrantedBefore, TimeSpan AskedAt);
