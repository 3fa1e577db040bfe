namespace Mesh.FailureDetection;

/// <summary>
/// Decides which minimum the thread pool needs, so that work that has begun gets a thread. While the pool is late and its threads are
/// blocked, each check doubles the threads. After 5 s without that, the minimum falls to twice the threads that are still blocked. Pure.
/// </summary>
/// <remarks>
/// The pool keeps its threads long after its minimum has fallen, and surplus threads slow down work that computes. So the minimum grows in
/// steps, and not at once by the length of the pool's queue. Time is counted in the checks of <see cref="PoolHealth"/>.
/// </remarks>
internal readonly record struct ThreadDemand
{
    public const int MinStep = 64;
    public const int MaxThreads = 1_000;

    /// <summary>The pool must also be blocked at the next check, so the first threads are added after one second.</summary>
    private static readonly TimeSpan LateAfter = TimeSpan.FromMilliseconds(750);

    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(5);

    /// <summary>The minimum that the pool needs; zero if it needs none.</summary>
    public int Minimum { get; private init; }

    private bool WasBlocked { get; init; }

    private TimeSpan CalmFor { get; init; }

    /// <summary>Returns the state after one more check.</summary>
    /// <param name="lateFor">See <see cref="PoolHealth.LateFor"/>.</param>
    /// <param name="measure">Counts the pool's threads. It is called only if the decision depends on them, because it makes system calls.</param>
    public ThreadDemand Check(TimeSpan lateFor, Func<PoolUse> measure)
    {
        if (lateFor >= LateAfter && measure() is { IsBlocked: true } use)
        {
            var wanted = WasBlocked || Minimum > 0 ? Math.Min(use.Busy + Math.Max(use.Busy, MinStep), MaxThreads) : 0;
            return new() { Minimum = Math.Max(Minimum, wanted), WasBlocked = true };
        }

        if (Minimum == 0)
        {
            return default;
        }

        var calmFor = CalmFor + PoolHealth.CheckInterval;
        return calmFor < CalmAfter
            ? new() { Minimum = Minimum, CalmFor = calmFor }
            : new() { Minimum = Math.Min(Minimum, 2 * measure().Blocked) };
    }
}

/// <summary>What the threads of the pool do at one moment.</summary>
/// <param name="Busy">The threads that run a work item.</param>
/// <param name="Computing">The threads that run on a processor, or wait for one.</param>
/// <param name="Processors">The processors of the process.</param>
internal readonly record struct PoolUse(int Busy, int Computing, int Processors)
{
    public int Blocked => Math.Max(Busy - Computing, 0);

    /// <summary>Whether more threads would help: most threads are blocked, and the other threads leave a processor free.</summary>
    public bool IsBlocked => Blocked > Computing && Computing < Processors;
}
