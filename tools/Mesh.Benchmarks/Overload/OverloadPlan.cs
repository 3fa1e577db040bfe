using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Overload;

/// <summary>The loads of the benchmark. All durations are counted in steps, so that a quick run only shortens the step.</summary>
/// <param name="Rounds">How often each contender is measured, each time with a new cluster.</param>
/// <param name="StepSeconds">The time over which replies are counted.</param>
internal sealed record OverloadPlan(int Rounds, double StepSeconds)
{
    internal const int Nodes = 3;
    internal const int SlowMilliseconds = 50;
    internal const int OverloadRate = 60;
    internal const int RecoveryRate = 10;
    internal const int SteadyRate = 100;

    /// <summary>At three times the capacity, the wait reaches Orleans's timeout of 30 s after nine steps of 5 s.</summary>
    internal const int OverloadSteps = 12;

    private const int RecoverySteps = 6;
    private const int StarvedSteps = 8;

    /// <summary>Whether the overloaded key is left out.</summary>
    internal bool IsStarvedOnly { get; init; }

    /// <summary>Whether Orleans is left out.</summary>
    internal bool IsMeshOnly { get; init; }

    internal static KeySlice FastKeys => new(1, 300);

    internal RunTimeline Overload => new(new(0, 1), StepSeconds, [new(OverloadRate, OverloadSteps), new(RecoveryRate, RecoverySteps)]);

    /// <summary>Covers the starvation, one step before it and one step after it.</summary>
    internal RunTimeline SteadyLoad => new(FastKeys, StepSeconds, [new(SteadyRate, StarvedSteps + 2)]);

    internal StarvePool Starvation => new(StepSeconds, StarvedSteps * StepSeconds);

    /// <summary>Returns how long a call waits for its dependency. Only the overloaded key has one.</summary>
    internal static int GetWaitMilliseconds(string key) => key == Workload.Keys[0] ? SlowMilliseconds : 0;
}
