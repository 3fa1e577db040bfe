using Akka.Cluster;

namespace Mesh.Membership;

/// <summary>
/// Decides which rounds of Akka's gossip a replica leaves out. A replica gossips four times a second while the members change, once a second
/// while nothing changes, and more slowly by its doubt while it is starved. Not thread-safe.
/// </summary>
/// <remarks>
/// Until all members have seen a change, each round carries the whole list of members. On starved nodes, that work delays heartbeats, which
/// causes further changes. Akka reads its interval only at startup, so the scheduler applies this pace.
/// </remarks>
internal sealed class GossipPace
{
    /// <summary>The default of <c>akka.cluster.gossip-interval</c>. A node with another interval leaves out no round.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private const int RoundsUntilCalm = 20;
    private const int CalmFactor = 4;

    private long _viewVersion;
    private long _roundsSinceChange;
    private int _roundsSinceGossip;

    /// <summary>The message with which Akka starts a round; null if Akka has renamed it, and every round then runs.</summary>
    public static Type? TickType { get; } = typeof(Cluster).Assembly.GetType("Akka.Cluster.InternalClusterAction+GossipTick");

    /// <summary>The message for the two extra rounds that Akka adds while a change is new. A starved replica leaves them out.</summary>
    public static Type? ExtraTickType { get; } = typeof(Cluster).Assembly.GetType("Akka.Cluster.InternalClusterAction+GossipSpeedupTick");

    /// <summary>Called for each round. Returns whether the node gossips in it.</summary>
    /// <param name="viewVersion">The version of the node's view.</param>
    /// <param name="doubt">See <c>NodeContext.LastingDoubt</c>.</param>
    public bool TryBeginRound(long viewVersion, int doubt)
    {
        _roundsSinceChange = viewVersion == _viewVersion ? _roundsSinceChange + 1 : 0;
        _viewVersion = viewVersion;
        var factor = Math.Max(doubt, _roundsSinceChange >= RoundsUntilCalm ? CalmFactor : 1);
        if (++_roundsSinceGossip < factor)
        {
            return false;
        }

        _roundsSinceGossip = 0;
        return true;
    }
}
