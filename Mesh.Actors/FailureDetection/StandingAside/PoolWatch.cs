using Akka.Actor;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Probes the thread pool, and runs the checks that must work while the pool is starved. Nothing here waits for a thread of the pool.</summary>
/// <param name="node">The node.</param>
/// <param name="standAside">Moves the node's stored keys; null with seeds.</param>
internal sealed class PoolWatch(IStandAsideNode node, StandAsideCoordinator? standAside) : IThreadPoolWorkItem, IDisposable
{
    private readonly StandAsideAlarms _alarms = new(node, isReplica: standAside is not null);
    private readonly TaskCompletionSource _stopped = new();
    private volatile bool _hasProbeRun = true;
    private PoolHealth _health;

    public StarvedMembers StarvedMembers { get; } = new();

    /// <summary>Queues a probe. A test replaces it to starve one of the nodes of its process.</summary>
    public Action<IThreadPoolWorkItem> QueueProbe { get; set; } = static probe => WorkPool.Queue(probe, preferLocal: false);

    /// <summary>Runs the checks on a dedicated thread, because a timer needs the pool.</summary>
    public void Start(Func<CoordinatedShutdown.Reason?> getExitReason, Func<bool> hasEnded, ForcedExit? exit) =>
        new Thread(() => Run(getExitReason, hasEnded, exit)) { IsBackground = true, Name = "mesh pool watch" }.UnsafeStart();

    /// <summary>Runs one check. Call it from one thread, every <see cref="PoolHealth.CheckInterval"/>.</summary>
    /// <param name="isExiting">Whether the node has decided to exit. It then takes no keys back.</param>
    public void Check(bool isExiting)
    {
        var hasProbeRun = _hasProbeRun;
        _health = _health.Check(hasProbeRun);
        if (hasProbeRun)
        {
            QueueNextProbe();
        }

        node.Context.IsPoolStarved = _health.IsStarved;
        if (_health.StarvedFor is not null && !isExiting && standAside is not null)
        {
            node.AskWhetherRemoved(); // the usual pings wait for the pool
        }

        standAside?.Check(_health, isExiting);
        _alarms.Update(_health);
        var isPeerStarved = node.Links.Any(static link => link.Status.Problems.HasFlag(ReplicaProblem.ThreadPoolStarved));
        StarvedMembers.Update(node.View, isPeerStarved, node.Context.Clock.Monotonic());
    }

    public void Dispose() => _stopped.TrySetResult();

    void IThreadPoolWorkItem.Execute() => _hasProbeRun = true;

    private void QueueNextProbe()
    {
        _hasProbeRun = false;
        try
        {
            QueueProbe(this);
        }
        catch (OutOfMemoryException)
        {
            _hasProbeRun = true; // a lost probe would look like endless starvation
        }
    }

    private void Run(Func<CoordinatedShutdown.Reason?> getExitReason, Func<bool> hasEnded, ForcedExit? exit)
    {
        var meter = new PoolUseMeter(node.Context.Clock);
        using var threads = new ThreadSupply(PoolMinimum.Process, meter.Measure, node.Context.Log);

        // An application may keep running after its node has ended. Later starvation must not end that application.
        while (!_stopped.Task.Wait(PoolHealth.CheckInterval) && !hasEnded())
        {
            try
            {
                var reason = getExitReason();
                exit?.Check(reason, _health);
                Check(isExiting: reason is not null);
                meter.Advance();
                threads.Check(_health);
            }
            catch (Exception)
            {
                // Memory is short, or a logging provider has failed. That must not end the process, and the next check tries again.
            }
        }
    }
}
