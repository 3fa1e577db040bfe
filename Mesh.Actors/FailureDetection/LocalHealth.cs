using Mesh.Configuration;

namespace Mesh.FailureDetection;

/// <summary>
/// How much this node must doubt its own judgement: 1 while it is healthy, more while it is starved (late checks, a slow thread
/// pool, garbage collection pauses), because its peers' answers then wait unread. Pure; not thread-safe.
/// </summary>
/// <remarks>
/// Modelled on Lifeguard, where a node that misses expected messages judges others more slowly. The factor rises at once and
/// falls by one per second: starvation comes in bursts, and the factor should still be raised when the next burst starts.
/// </remarks>
internal sealed class LocalHealth(DetectionOptions options)
{
    private const double RecoveryPerSecond = 1;

    private const double LastingRecoveryPerSecond = 0.2;

    // Fraction of the minimum ping timeout: the timeout itself allows for this much delay.
    private const double Tolerated = 0.25;

    // A reply can be delayed by the late check, by the thread pool and by the late ping; one more for safety.
    private const double Margin = 4;

    private TimeSpan? _at;

    /// <summary>Factor by which thresholds are raised: 1 to <see cref="DetectionOptions.MaxDoubt"/>.</summary>
    public double Factor { get; private set; } = 1;

    /// <summary>The factor as a whole number, for publishing: 1 is healthy.</summary>
    public int Level => (int)Factor;

    /// <summary>The factor with a slower decline. Gossip and handshakes take seconds, and span several bursts of starvation.</summary>
    public double LastingFactor { get; private set; } = 1;

    /// <summary>Updates the factor with the latest measurement of this node.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="starved">How long this node was delayed since the last update; zero or more.</param>
    public void Update(TimeSpan now, TimeSpan starved)
    {
        var seconds = _at is { } at && now > at ? (now - at).TotalSeconds : 0;
        var recovered = Factor - (RecoveryPerSecond * seconds);
        var raised = 1 + (Margin * ((starved / options.MinPingTimeout) - Tolerated));
        Factor = Math.Clamp(Math.Max(recovered, raised), 1, options.MaxDoubt);
        LastingFactor = Math.Max(Factor, LastingFactor - (LastingRecoveryPerSecond * seconds));
        _at = now;
    }
}
