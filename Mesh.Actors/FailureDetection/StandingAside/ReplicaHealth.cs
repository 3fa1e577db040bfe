namespace Mesh.FailureDetection;

/// <summary>What keeps this replica from serving new calls. Pure.</summary>
internal readonly record struct ReplicaHealth
{
    private static readonly TimeSpan MaxWaitForStore = TimeSpan.FromSeconds(5);

    public PoolHealth Pool { get; private init; }

    /// <summary>Whether the replica has begun to stop its keys.</summary>
    public bool IsDraining { get; init; }

    /// <inheritdoc cref="ReplicaStatus.Problems"/>
    public ReplicaProblem Problems => Combine(Pool.IsStarved, Store.IsProblem, SlowStore.IsProblem, Port.IsProblem);

    /// <summary>The <see cref="Problems"/> whose recovery has not begun.</summary>
    public ReplicaProblem ActiveProblems => Combine(Pool.StarvedFor is not null, Store.IsActive, SlowStore.IsActive, Port.IsActive);

    /// <inheritdoc cref="ReplicaStatus.Symptoms"/>
    public ReplicaProblem Symptoms => Combine(!Pool.IsHealthy, Store.IsRecent, DelayedStore.IsRecent, Port.IsRecent);

    /// <summary>Whether running methods have lost their chance to commit. They may even be waiting for the database themselves.</summary>
    public bool HasLongLostStore => Store.LastsFor >= MaxWaitForStore;

    private LastingSymptom Store { get; init; }

    private LastingSymptom SlowStore { get; init; }

    /// <summary>The first sign of <see cref="SlowStore"/>.</summary>
    private LastingSymptom DelayedStore { get; init; }

    private LastingSymptom Port { get; init; }

    /// <summary>Returns the health after one more check. There is one check in each <see cref="PoolHealth.CheckInterval"/>.</summary>
    /// <param name="pool">The thread pool.</param>
    /// <param name="store">The checks of the database.</param>
    /// <param name="peers">The peers that this replica hears.</param>
    public ReplicaHealth Check(PoolHealth pool, StoreCheckFacts store, IReadOnlyCollection<PeerStatus> peers)
    {
        // A peer with a late thread pool can blame a port that works.
        var isUnreached = peers.Any(peer => peer.ReachOfThisNode != Reach.Reached && peer.Status.IsPoolHealthy);
        var checkedStore = Store.Check(store.State != StoreCheckState.Prompt, isExcused: store.State == StoreCheckState.LateWhileCommitting);
        return this with
        {
            Pool = pool,
            Store = pool.IsHealthy ? checkedStore : Store, // the check of the database needs the pool
            SlowStore = pool.IsHealthy ? SlowStore.Check(store.IsSlow, isConfirmed: store.IsSlowAgain) : SlowStore,
            DelayedStore = DelayedStore.Check(!store.IsQuick),
            Port = Port.Check(isUnreached),
        };
    }

    private ReplicaProblem Combine(bool pool, bool store, bool slowStore, bool port) =>
        (pool ? ReplicaProblem.ThreadPoolStarved : default)
        | (store ? ReplicaProblem.StoreLost : default)
        | (slowStore ? ReplicaProblem.StoreSlow : default)
        | (port ? ReplicaProblem.PortUnreachable : default)
        | (IsDraining ? ReplicaProblem.Draining : default);
}
