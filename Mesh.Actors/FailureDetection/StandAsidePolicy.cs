using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Decides whether a starved replica leaves its stored keys to other replicas. Pure.</summary>
/// <remarks>At least half of the replicas must be healthy, because a method that blocks threads moves with its key.</remarks>
/// <param name="PingInterval">The longest time between two pings of a healthy peer.</param>
internal readonly record struct StandAsidePolicy(TimeSpan PingInterval)
{
    /// <summary>The time in which a stand-in learns that the owner has returned, and then reports the work that it still runs.</summary>
    public TimeSpan ReportDelay => (2 * PingInterval) + (3 * PoolHealth.CheckInterval);

    /// <summary>Allows for a brief delay on a peer that has just taken over keys.</summary>
    private TimeSpan HealthValidFor => PingInterval + TimeSpan.FromSeconds(3);

    /// <summary>Returns the peers that can take this replica's keys. The result is empty if the replica must keep its keys.</summary>
    /// <param name="pool">This replica's thread pool.</param>
    /// <param name="standsAside">Whether the replica already stands aside.</param>
    /// <param name="peers">The peers that have a connection to this replica.</param>
    public NodeIdentity[] FindStandIns(PoolHealth pool, bool standsAside, IReadOnlyCollection<PeerHealth> peers)
    {
        if (!pool.IsStarved || peers.Any(peer => peer.IsOlderRelease))
        {
            return [];
        }

        // A ping from before the starvation proves nothing, because the same cause may have starved all replicas.
        var maxAge = standsAside || pool.StarvedFor > HealthValidFor ? HealthValidFor : pool.StarvedFor;
        NodeIdentity[] healthy = [.. peers.Where(peer => peer.SinceHealthy <= maxAge).Select(peer => peer.Node)];
        return 2 * healthy.Length >= peers.Count + 1 ? healthy : [];
    }
}

/// <summary>What the pings of a peer say about its thread pool.</summary>
/// <param name="Node">The peer.</param>
/// <param name="SinceHealthy">The time since a ping last reported a healthy pool; null if no ping has.</param>
/// <param name="IsOlderRelease">Whether the pings lack the report. Such a peer would keep sending its calls to a replica that stands aside.</param>
internal readonly record struct PeerHealth(NodeIdentity Node, TimeSpan? SinceHealthy, bool IsOlderRelease);
