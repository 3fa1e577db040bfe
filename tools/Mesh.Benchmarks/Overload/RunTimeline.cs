using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Overload;

/// <summary>A fixed rate of calls for a number of steps.</summary>
internal sealed record LoadPhase(int PerSecond, int Steps);

/// <summary>Runs an open loop for each phase, waits for all calls to end, and answers with a <see cref="Timeline"/>.</summary>
internal sealed record RunTimeline(KeySlice Keys, double StepSeconds, ImmutableArray<LoadPhase> Phases) : NodeCommand
{
    /// <summary>Longer than the timeout of each contender.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(35);

    internal int Steps => Phases.Sum(phase => phase.Steps);

    internal TimeSpan Timeout => TimeSpan.FromSeconds(Steps * StepSeconds) + (2 * DrainTimeout);

    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation) =>
        Task.Factory.StartNew<NodeAnswer>(() => Measure(node, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private Timeline Measure(IContenderNode node, CancellationToken cancellation)
    {
        var ledger = new Ledger();
        var began = Stopwatch.GetTimestamp();
        foreach (var phase in Phases)
        {
            var loop = new OpenLoop(node, phase.PerSecond, ledger, Keys);
            loop.Run(() => loop.Elapsed.TotalSeconds >= phase.Steps * StepSeconds, cancellation);
        }

        return Timeline.Create(ledger.Close(DrainTimeout), began, Steps, StepSeconds);
    }
}
