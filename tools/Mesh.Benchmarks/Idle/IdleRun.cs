using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Idle;

/// <summary>Measures clusters that nobody asks anything. Contenders take turns in each round.</summary>
/// <param name="contenders">The contenders.</param>
/// <param name="rounds">How often each is started and measured.</param>
/// <param name="settleSeconds">How long it runs before: the compiler works on for a while.</param>
/// <param name="seconds">How long it is measured.</param>
/// <param name="jitTimeout">How long a window is repeated because the JIT compiler was not quiet.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class IdleRun(
    ImmutableArray<IContender> contenders, int rounds, double settleSeconds, double seconds, TimeSpan jitTimeout, TextWriter progress)
{
    private readonly List<string> _faults = [];

    /// <summary>What went wrong so far, as sentences.</summary>
    internal ImmutableArray<string> Faults => [.. _faults];

    internal async Task<ILookup<string, IdleFigures>> RunAsync(CancellationToken cancellation)
    {
        var found = new List<(string Contender, IdleFigures Figures)>();
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var contender in contenders)
            {
                try
                {
                    var figures = await MeasureAsync(contender, cancellation);
                    found.Add((contender.Name, figures));
                    progress.WriteLine($"round {round} of {rounds}: {contender.Name}: {figures.Processor:N2} % of a processor,"
                        + $" {figures.Switches:N0} switches/s, {figures.Megabytes:N0} MB");
                }
                catch (NodeFailedException fault)
                {
                    _faults.Add($"round {round}: {fault.Message}");
                    progress.WriteLine(_faults[^1]);
                }
            }
        }

        return found.ToLookup(one => one.Contender, one => one.Figures);
    }

    private async Task<IdleFigures> MeasureAsync(IContender contender, CancellationToken cancellation)
    {
        await using var cluster = await ContenderCluster.StartAsync(contender, Plan.Nodes, Plan.Timeout);
        await Task.Delay(TimeSpan.FromSeconds(settleSeconds), cancellation);
        return await new QuietWindows(jitTimeout).MeasureAsync(
            () => IdleFigures.MeasureAsync(cluster, () => Task.Delay(TimeSpan.FromSeconds(seconds), cancellation)), figures => figures.Jit);
    }
}
