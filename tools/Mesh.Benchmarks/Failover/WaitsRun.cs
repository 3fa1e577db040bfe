using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Failover;

/// <summary>Runs <see cref="MeasureWaits"/> with a new cluster for each case and round. The cases take turns.</summary>
/// <param name="cases">The contenders and their tunings.</param>
/// <param name="rounds">How often each case is measured.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class WaitsRun(ImmutableArray<FailoverCase> cases, int rounds, TextWriter progress)
{
    private const double BeforeSeconds = 2;
    private const double AfterSeconds = 4;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly List<(FailoverCase Case, WaitFigures Figures)> _samples = [];
    private readonly List<string> _faults = [];

    /// <summary>When a request without an answer is repeated.</summary>
    internal static TimeSpan Timeout => TimeSpan.FromSeconds(1);

    internal ILookup<FailoverCase, WaitFigures> Samples => _samples.ToLookup(sample => sample.Case, sample => sample.Figures);

    internal ImmutableArray<string> Faults => [.. _faults];

    /// <summary>Measures all cases. A contender that does not start or recover is reported, and is missing from its round.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var failoverCase in cases)
            {
                try
                {
                    var figures = await MeasureAsync(failoverCase, cancellationToken);
                    _samples.Add((failoverCase, figures));
                    progress.WriteLine($"round {round}: {failoverCase}: longest wait {figures.LongestSeconds:N2} s, {figures.Repeats:N0} repeats");
                }
                catch (NodeFailedException exception)
                {
                    _faults.Add($"round {round}: {failoverCase}: {exception.Message}");
                    progress.WriteLine(_faults[^1]);
                }
            }
        }
    }

    private static async Task<WaitFigures> MeasureAsync(FailoverCase failoverCase, CancellationToken cancellationToken)
    {
        await using var cluster = await ContenderCluster.StartAsync(failoverCase.Contender, FailoverPlan.Nodes, Timeout, failoverCase.Tuning);
        var (caller, victim) = (cluster.Nodes[0], cluster.Nodes[^1]);

        // Few requests are in flight, because a busy machine raises false alarms in a cluster with short timers.
        var warmUp = new RunClosedLoop(InFlight: 4, FailoverPlan.WarmUpSeconds, [.. cluster.Nodes.Select(node => node.Id)], caller.Id)
        {
            Keys = new(0, MeasureWaits.Keys),
        };
        await caller.AskAsync<LoopFigures>(warmUp, Limit).WaitAsync(cancellationToken);
        victim.MayEnd();
        return await caller.AskAsync<WaitFigures>(new MeasureWaits(victim.Id, BeforeSeconds, AfterSeconds), Limit).WaitAsync(cancellationToken);
    }
}
