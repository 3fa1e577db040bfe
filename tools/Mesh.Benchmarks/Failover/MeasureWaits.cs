using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Failover;

/// <summary>
/// Kills another node, and measures how long callers wait. Each key has one caller, which repeats a failed request until it is answered,
/// so a contender that loses requests can be compared with a contender that holds them.
/// </summary>
/// <param name="Victim">The ID of the process to kill.</param>
/// <param name="BeforeSeconds">How long the callers run before the kill.</param>
/// <param name="AfterSeconds">How long after the kill the callers begin new requests. They always finish the last one.</param>
internal sealed record MeasureWaits(int Victim, double BeforeSeconds, double AfterSeconds) : NodeCommand
{
    internal const int Keys = 100;

    /// <summary>The time between an answer and the caller's next request.</summary>
    internal static TimeSpan Pause => TimeSpan.FromMilliseconds(250);

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        using var stop = new CancellationTokenSource();
        var callers = Task.WhenAll(Enumerable.Range(0, Keys).Select(index => CallAsync(node, index, stop.Token, cancellation)));
        await Task.Delay(TimeSpan.FromSeconds(BeforeSeconds), cancellation);
        var killedAt = Stopwatch.GetTimestamp();
        NodeFaults.Inject(Victim, NodeFault.Kill);
        stop.CancelAfter(TimeSpan.FromSeconds(AfterSeconds));

        var isAfterKill = (await callers).SelectMany(waits => waits).ToLookup(wait => wait.EndedAt >= killedAt);
        return new WaitFigures(
            isAfterKill[true].Max(wait => wait.Seconds),
            isAfterKill[false].Select(wait => wait.Seconds).DefaultIfEmpty().Max(),
            isAfterKill[true].Sum(wait => wait.Repeats));
    }

    private static async Task<List<Wait>> CallAsync(IContenderNode node, int index, CancellationToken stop, CancellationToken cancellation)
    {
        var waits = new List<Wait>();
        await Task.Delay(Pause * index / Keys, cancellation);
        while (!stop.IsCancellationRequested)
        {
            var (beganAt, repeats) = (Stopwatch.GetTimestamp(), 0);
            while (!await IsAnsweredAsync(node, Workload.Keys[index]))
            {
                cancellation.ThrowIfCancellationRequested();
                repeats++;
            }

            waits.Add(new(Stopwatch.GetTimestamp(), Stopwatch.GetElapsedTime(beganAt).TotalSeconds, repeats));
            await Task.Delay(Pause, cancellation);
        }

        return waits;
    }

    private static async Task<bool> IsAnsweredAsync(IContenderNode node, string key)
    {
        try
        {
            return await node.EchoAsync(key, Workload.Payload);
        }
        catch (Exception)
        {
            return false; // each contender has its own exceptions
        }
    }

    private readonly record struct Wait(long EndedAt, double Seconds, int Repeats);
}

/// <summary>The waits around a kill. A wait lasts from a caller's first attempt until its answer.</summary>
/// <param name="LongestSeconds">The longest wait that ended after the kill.</param>
/// <param name="LongestBeforeSeconds">The longest wait before the kill, which shows how calm the machine was.</param>
/// <param name="Repeats">How many requests failed after the kill, and were repeated.</param>
internal sealed record WaitFigures(double LongestSeconds, double LongestBeforeSeconds, int Repeats) : NodeAnswer;
