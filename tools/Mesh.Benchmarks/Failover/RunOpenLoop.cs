using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Failover;

/// <summary>
/// Sends requests at a fixed rate from the process that receives this command, causes a fault of another node, and counts the
/// outcomes of the requests.
/// </summary>
/// <param name="PerSecond">Requests per second.</param>
/// <param name="BeforeSeconds">How long before the fault.</param>
/// <param name="AfterSeconds">How long after the fault, at most.</param>
/// <param name="CalmSeconds">The run ends after so long without a failure since the fault.</param>
/// <param name="Victim">The id of the process that the fault hits.</param>
/// <param name="Fault">The fault.</param>
internal sealed record RunOpenLoop(
    int PerSecond, double BeforeSeconds, double AfterSeconds, double CalmSeconds, int Victim, NodeFault Fault)
    : NodeCommand
{
    /// <summary>How long after its timeout a request counts as never ended.</summary>
    internal static TimeSpan Patience => TimeSpan.FromSeconds(10);

    internal override Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation) =>
        Task.Factory.StartNew(
            () => Measure(node, cancellation),
            cancellation,
            TaskCreationOptions.LongRunning, // all threads of the pool may wait for the victim
            TaskScheduler.Default);

    private NodeAnswer Measure(IContenderNode node, CancellationToken cancellation)
    {
        using var pauses = new PauseWatch();
        var ledger = new Ledger();
        var loop = new OpenLoop(node, PerSecond, ledger);
        loop.Run(() => loop.Elapsed.TotalSeconds >= BeforeSeconds, cancellation);

        var pauseBefore = pauses.TakeLongest();
        var struck = Stopwatch.GetTimestamp();
        NodeFaults.Inject(Victim, Fault);
        loop.Run(() => IsOver(struck, ledger), cancellation);
        var stopped = Stopwatch.GetTimestamp();
        var pauseAfter = pauses.TakeLongest();

        return OpenLoopFigures.Of(ledger.Close(Patience), struck, stopped) with
        {
            PauseBeforeMilliseconds = pauseBefore.TotalMilliseconds,
            PauseMilliseconds = pauseAfter.TotalMilliseconds,
        };
    }

    private bool IsOver(long struck, Ledger ledger) =>
        Stopwatch.GetElapsedTime(struck).TotalSeconds >= AfterSeconds
        || Stopwatch.GetElapsedTime(Math.Max(struck, ledger.LastFailure)).TotalSeconds >= CalmSeconds;
}
