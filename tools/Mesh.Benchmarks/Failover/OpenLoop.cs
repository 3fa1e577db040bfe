using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.Failover;

/// <summary>
/// Sends requests at a fixed rate, however many are in flight. When it is late, it sends all that are due at once, and their
/// latency counts from when they were due.
/// </summary>
/// <param name="node">The node that sends the requests.</param>
/// <param name="perSecond">Requests per second.</param>
/// <param name="ledger">Records each request.</param>
/// <param name="keys">The keys that get requests; null for all keys.</param>
internal sealed class OpenLoop(IContenderNode node, int perSecond, Ledger ledger, KeySlice? keys = null)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    private readonly long _began = Stopwatch.GetTimestamp();
    private KeyGenerator _keys = new(seed: 1, keys ?? KeySlice.All);
    private long _sent;

    /// <summary>The time since the first request was due.</summary>
    internal TimeSpan Elapsed => Stopwatch.GetElapsedTime(_began);

    /// <summary>Blocks the thread until it is over or cancelled. A further call continues the loop.</summary>
    internal void Run(Func<bool> isOver, CancellationToken cancellation)
    {
        while (!isOver() && !cancellation.WaitHandle.WaitOne(Tick))
        {
            var now = Stopwatch.GetTimestamp();
            while (Due(_sent) <= now)
            {
                _ = SendAsync(_keys.Next(), Due(_sent));
                _sent++;
            }
        }
    }

    private long Due(long number) => _began + (number * Stopwatch.Frequency / perSecond);

    private async Task SendAsync(string key, long due)
    {
        ledger.Begin(due);
        try
        {
            ledger.End(due, await node.EchoAsync(key, Workload.Payload) ? null : "no payload");
        }
        catch (Exception failure)
        {
            ledger.End(due, FailureKind.Of(failure));
        }
    }
}
