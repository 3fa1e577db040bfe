using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Decides whether a replica that cannot serve new calls leaves its stored keys to replicas without that problem. Pure.</summary>
/// <param name="PingInterval">The longest time between two pings of a healthy peer.</param>
internal readonly record struct StandAsidePolicy(TimeSpan PingInterval)
{
    /// <summary>A starved pool comes first, because it can cause the symptoms of the other problems.</summary>
    private static readonly ReplicaProblem[] Causes =
        [ReplicaProblem.ThreadPoolStarved, ReplicaProblem.StoreLost, ReplicaProblem.StoreSlow, ReplicaProblem.PortUnreachable, ReplicaProblem.Draining];

    /// <summary>The longest time in which a stand-in learns that the owner has returned, and reports the work that it still runs.</summary>
    public TimeSpan ReportDelay => (2 * PingInterval) + (3 * PoolHealth.CheckInterval);

    /// <summary>Allows for a brief delay on a peer that has just taken over keys.</summary>
    private TimeSpan MaxSilenceOfStandIn => PingInterval + TimeSpan.FromSeconds(3);

    /// <param name="own">This replica's health.</param>
    /// <param name="current">Why the replica already stands aside.</param>
    /// <param name="peers">The connected peers.</param>
    /// <param name="now">The monotonic time.</param>
    public StandAsideDecision Decide(ReplicaHealth own, ReplicaProblem current, IReadOnlyCollection<PeerStatus> peers, TimeSpan now)
    {
        // Another cause would release the keys whose deactivation hooks still run, and those hooks may be what delays the pool.
        ReplicaProblem[] causes = current == ReplicaProblem.Draining && !own.HasLongLostStore ? [current] : Causes;
        foreach (var cause in causes)
        {
            // Replicas recover from a shared problem at different moments, so a recovering replica does not begin to stand aside.
            var isAside = cause == current;
            var hasProblem = (isAside ? own.Problems : own.ActiveProblems).HasFlag(cause);
            if (hasProblem && FindStandIns(cause, isAside, peers, now) is { Length: > 0 } standIns)
            {
                return new(cause, standIns);
            }
        }

        return new(ReplicaProblem.None, []);
    }

    /// <summary>Returns whether a peer's status is current. A connection can stay open long after its packets have stopped.</summary>
    public bool Hears(PeerStatus peer, TimeSpan now) => now - peer.ConfirmedAt <= MaxSilenceOfStandIn;

    /// <summary>A peer that has lost the database is no help to a replica whose database is slow.</summary>
    private static ReplicaProblem GetSameOrWorse(ReplicaProblem cause) => cause == ReplicaProblem.StoreSlow ? cause | ReplicaProblem.StoreLost : cause;

    private NodeIdentity[] FindStandIns(ReplicaProblem cause, bool isAside, IReadOnlyCollection<PeerStatus> peers, TimeSpan now)
    {
        var policy = this;
        NodeIdentity[] standIns =
        [
            .. peers.Where(peer => isAside ? policy.MayKeepKeys(peer, cause, now) : policy.MayTakeKeys(peer, cause, now)).Select(peer => peer.Node),
        ];

        var areEnough = cause switch
        {
            // A method that blocks threads moves with its key, so at least half of the replicas must be healthy.
            ReplicaProblem.ThreadPoolStarved => 2 * standIns.Length >= peers.Count + 1,

            // One replica that reaches hardly any peer must not move all keys of a large cluster to a few replicas.
            ReplicaProblem.PortUnreachable => 3 * standIns.Length >= peers.Count(peer => policy.Hears(peer, now)) + 1,
            _ => true,
        };
        return areEnough ? standIns : [];
    }

    private bool MayKeepKeys(PeerStatus peer, ReplicaProblem cause, TimeSpan now) =>
        peer.Status.CanStandIn && (peer.Status.Problems & GetSameOrWorse(cause)) == 0 && Hears(peer, now);

    private bool MayTakeKeys(PeerStatus peer, ReplicaProblem cause, TimeSpan now)
    {
        if (peer.IsDraining || !MayKeepKeys(peer, cause, now))
        {
            return false;
        }

        // The keys of a drain move in any case. Otherwise the peer must show that it lacks the problem, which a late pool cannot do.
        return cause == ReplicaProblem.Draining
            || ((peer.Status.Symptoms & (GetSameOrWorse(cause) | ReplicaProblem.ThreadPoolStarved)) == 0 && now - peer.ConfirmedAt <= 2 * PingInterval);
    }
}

/// <param name="Cause">Why the replica stands aside; none if it keeps its keys.</param>
/// <param name="StandIns">The peers that can take the keys.</param>
internal readonly record struct StandAsideDecision(ReplicaProblem Cause, NodeIdentity[] StandIns);
