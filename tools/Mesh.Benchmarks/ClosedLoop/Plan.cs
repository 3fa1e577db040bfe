using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>What a run of <c>cluster</c> measures.</summary>
/// <param name="Contenders">The contenders, in the order in which each round measures them.</param>
/// <param name="Rounds">How often each contender is started and measured.</param>
/// <param name="InFlight">The loads, in the order in which they are measured.</param>
/// <param name="Callers">Where the caller is: inside a node, outside, or first one and then the other.</param>
/// <param name="Seconds">How long each load is measured.</param>
/// <param name="WarmUpSeconds">How long each load runs before any is measured, in each pass of the warm-up.</param>
internal sealed record Plan(
    ImmutableArray<IContender> Contenders,
    int Rounds,
    ImmutableArray<int> InFlight,
    ImmutableArray<bool> Callers,
    double Seconds,
    double WarmUpSeconds)
{
    /// <summary>
    /// How often each round measures the nodes of the last contender without and with telemetry, as the first and the last
    /// contender. 0 to start each contender separately, though two starts of the same one differ by more than a tenth.
    /// </summary>
    internal int Turns { get; init; }

    /// <summary>
    /// Whether the clusters of all contenders stay up, and each load goes from one to the next. A machine whose pace changes within
    /// seconds then slows all alike; those that wait take a few hundredths of a processor. The caller is inside.
    /// </summary>
    internal bool IsSideBySide { get; init; }

    /// <summary>Says how the contenders took turns, for a report.</summary>
    internal string Order => IsSideBySide
        ? $"{Rounds} rounds, all clusters started once, each load given to them in turn"
        : $"{Rounds} rounds, contenders in turn, with new processes each time";

    /// <summary>
    /// How long a load runs without being measured after telemetry was switched: a deployment does not pay for the switch and the
    /// first two collections of metrics.
    /// </summary>
    internal const double SettleSeconds = 2.5;

    /// <summary>
    /// The warm-up goes on while the compiler still improves more than this many methods in each pass over the loads, in all processes
    /// together; but not longer than <see cref="MaxWarmUpPasses"/>.
    /// </summary>
    internal const int QuietMethods = 20;

    /// <inheritdoc cref="QuietMethods"/>
    internal int MaxWarmUpPasses { get; init; } = 10;

    /// <summary>How many processes host keys.</summary>
    internal const int Nodes = 3;

    /// <summary>When a request without an answer counts as failed.</summary>
    internal static TimeSpan Timeout => TimeSpan.FromSeconds(20);
}
