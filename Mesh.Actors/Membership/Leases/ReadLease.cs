namespace Mesh.Membership;

/// <summary>
/// A node's right to answer for its durable keys from memory: a shorter form of the <see cref="Lease"/>. While it lasts, no other node can
/// have taken over a key that this one validated against the store in the same epoch. Immutable. See
/// <c>docs/internals/decisions/0024-takeover.md</c>.
/// </summary>
/// <param name="End">When it ends, on the monotonic clock, unless it is renewed.</param>
/// <param name="Epoch">
/// Incremented after each gap in the lease, whether this node's clock shows the gap or a voter's <see cref="GrantSeries"/> has ended.
/// </param>
internal sealed record ReadLease(TimeSpan End, long Epoch)
{
    private const int Pings = 3; // pings per duration, so that a single lost ping does not end it

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1.5);

    /// <summary>Returns how long it lasts after the ping that a majority of voters has answered.</summary>
    /// <param name="lease">The duration of the <see cref="Lease"/>, which is never shorter.</param>
    /// <param name="pingInterval">The time between two pings.</param>
    public static TimeSpan DurationFor(TimeSpan lease, TimeSpan pingInterval)
    {
        var duration = Pings * pingInterval > Shortest ? Pings * pingInterval : Shortest;
        return duration < lease ? duration : lease;
    }

    /// <summary>Returns the lease in a new epoch: others may have served the node's keys, even if its clock shows no gap.</summary>
    public ReadLease InNextEpoch() => this with { Epoch = Epoch + 1 };

    /// <summary>The epoch in which the node may answer from memory at a monotonic time; null if it must ask the store.</summary>
    public long? EpochAt(TimeSpan now) => now < End ? Epoch : null;

    /// <summary>Returns the lease after a voter's grant.</summary>
    /// <param name="end">When it ends, given all grants so far.</param>
    /// <param name="now">
    /// When the last grant was received. Not when its ping was sent: the ping may have been delayed for long, while the voter granted
    /// nothing.
    /// </param>
    public ReadLease Renewed(TimeSpan end, TimeSpan now) => end <= End ? this : new(end, now < End ? Epoch : Epoch + 1);
}
