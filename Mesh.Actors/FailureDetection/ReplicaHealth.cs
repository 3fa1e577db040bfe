using Mesh.Membership;

namespace Mesh.FailureDetection;

/// <summary>What keeps this replica from serving new calls. Pure.</summary>
internal readonly record struct ReplicaHealth
{
    private static readonly TimeSpan MaxWaitForStore = TimeSpan.FromSeconds(5);

    public PoolHealth Pool { get; private init; }

    /// <summary>Whether the replica has begun to stop its keys.</summary>
    public bool IsDraining { get; init; }

    /// <inheritdoc cref="ReplicaStatus.Problems"/>
    public ReplicaProblem Problems => Combine(Pool.IsStarved, Store.IsProblem, Port.IsProblem);

    /// <summary>The <see cref="Problems"/> whose recovery has not begun.</summary>
    public ReplicaProblem ActiveProblems => Combine(Pool.StarvedFor is not null, Store.IsActive, Port.IsActive);

    /// <inheritdoc cref="ReplicaStatus.Symptoms"/>
    public ReplicaProblem Symptoms => Combine(!Pool.IsHealthy, Store.IsRecent, Port.IsRecent);

    /// <summary>Whether running methods have lost their chance to commit. They may even be waiting for the database themselves.</summary>
    public bool HasLongLostStore => Store.LastsFor >= MaxWaitForStore;

    private LastingSymptom Store { get; init; }

    private LastingSymptom Port { get; init; }

    /// <summary>Returns the health after one more check. There is one check in each <see cref="PoolHealth.CheckInterval"/>.</summary>
    /// <param name="pool">The thread pool.</param>
    /// <param name="store">The check of the database.</param>
    /// <param name="peers">The connected peers.</param>
    public ReplicaHealth Check(PoolHealth pool, StoreCheckState store, IReadOnlyCollection<PeerStatus> peers)
    {
        // A peer with a late thread pool can blame a port that works.
        var accusers = peers.Count(peer => peer.CannotReachThisNode && !peer.Status.Symptoms.HasFlag(ReplicaProblem.ThreadPoolStarved));
        var checkedStore = Store.Check(store != StoreCheckState.Prompt, isExcused: store == StoreCheckState.LateWhileCommitting);
        return this with
        {
            Pool = pool,
            Store = pool.IsHealthy ? checkedStore : Store, // the check of the database needs the pool
            Port = Port.Check(accusers > 0 && 2 * accusers >= peers.Count),
        };
    }

    private ReplicaProblem Combine(bool pool, bool store, bool port) =>
        (pool ? ReplicaProblem.ThreadPoolStarved : default)
        | (store ? ReplicaProblem.StoreLost : default)
        | (port ? ReplicaProblem.PortUnreachable : default)
        | (IsDraining ? ReplicaProblem.Draining : default);
}
