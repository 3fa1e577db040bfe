using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Measures how long this node has been running without a lease, for <c>mesh.lease.exit-after</c>. Not thread-safe.</summary>
/// <remarks>
/// The node's own pauses do not count. They still end the lease itself, so this timer has no effect on which node may serve a key.
/// </remarks>
internal sealed class LeaseLossTimer
{
    private readonly PauseDetector _pauses = new(TimeSpan.FromSeconds(1));
    private TimeSpan _lastCheck;
    private TimeSpan _counted;

    /// <summary>Records a check of the lease, and returns the running time without a lease.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="lostFor">The result of <see cref="Lease.Check"/>, which includes pauses; null while the lease is held.</param>
    public TimeSpan Advance(TimeSpan now, TimeSpan? lostFor)
    {
        var runningTime = now - _lastCheck - _pauses.Observe(now);
        _lastCheck = now;
        _counted = lostFor is { } lost ? TimeSpan.FromTicks(Math.Min(lost.Ticks, (_counted + runningTime).Ticks)) : TimeSpan.Zero;
        return _counted;
    }
}
