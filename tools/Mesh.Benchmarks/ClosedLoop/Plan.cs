using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>What a benchmark with closed loops measures.</summary>
/// <param name="Contenders">The contenders, in the order in which they are measured.</param>
/// <param name="Cells">The loads, in the order in which they are measured. Loads with the caller inside come first.</param>
/// <param name="Runs">How often each contender's processes are started.</param>
/// <param name="Seconds">How long each load is measured.</param>
/// <param name="WarmUpSeconds">How long each load runs in each pass of the warm-up.</param>
internal sealed record Plan(
    ImmutableArray<IContender> Contenders, ImmutableArray<Cell> Cells, int Runs, double Seconds, double WarmUpSeconds)
{
    /// <summary>How many processes host keys by default.</summary>
    internal const int Nodes = 3;

    /// <summary>
    /// How long a load runs without being measured after telemetry was switched: a deployment does not pay for the switch and the
    /// first two collections of metrics.
    /// </summary>
    internal const double SettleSeconds = 2.5;

    /// <summary>When a request without an answer counts as failed.</summary>
    internal static TimeSpan Timeout => TimeSpan.FromSeconds(20);

    /// <summary>How many processes host keys.</summary>
    internal int NodeCount { get; init; } = Nodes;

    /// <summary>How many keys get requests. A single key is one that the caller's node does not own.</summary>
    internal int KeyCount { get; init; } = Workload.KeyCount;

    /// <summary>How the contenders take turns.</summary>
    internal Interleaving Interleaving { get; init; }

    /// <summary>How often each run measures each load. <see cref="Interleaving.Restarts"/> measures it once.</summary>
    internal int Rounds { get; init; } = 1;

    /// <summary>The warm-up ends when the JIT compiler is quiet, or after this many passes over the loads.</summary>
    internal int MaxWarmUpPasses { get; init; } = 10;

    /// <summary>Describes how the contenders took turns, for a report.</summary>
    internal string Method => Interleaving switch
    {
        Interleaving.SideBySide => $"{Runs} runs with new processes, each of {Rounds} rounds in which all clusters get each load in turn",
        Interleaving.TelemetrySwitch => $"{Runs} runs with new processes and the garbage collector of Mesh.Node, each of {Rounds} rounds in"
            + $" which telemetry is switched off and on {SettleSeconds} s before the measurement",
        _ => $"{Runs} runs, in which each contender is started and measured in turn",
    } + $"; {Seconds} s for each measurement, after a warm-up";
}

/// <summary>How contenders take turns, so that a change in the machine's speed affects all of them.</summary>
internal enum Interleaving
{
    /// <summary>One cluster runs at a time.</summary>
    Restarts,

    /// <summary>All clusters stay up, and each load goes from one to the next.</summary>
    SideBySide,

    /// <summary>
    /// The nodes of the last contender run without and with telemetry, and count as the first and the last contender. Two starts of the
    /// same contender differ by more than telemetry costs.
    /// </summary>
    TelemetrySwitch,
}
