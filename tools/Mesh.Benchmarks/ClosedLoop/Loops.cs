using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Loops that run at the same time. <see cref="Stop"/> may be called from any thread.</summary>
internal sealed class Loops
{
    private readonly Task<LoopCount[]> _all;
    private volatile bool _isOver;
    private string? _fault;

    /// <summary>Starts the loops.</summary>
    /// <param name="node">The node that sends the requests.</param>
    /// <param name="inFlight">How many loops to start.</param>
    /// <param name="latencies">Records the latency of each request, including the last ones.</param>
    /// <param name="keys">The keys that get requests.</param>
    /// <param name="coldKeyPrefix">See <see cref="RunClosedLoop.ColdKeyPrefix"/>.</param>
    /// <param name="windowStart">The timestamp from which replies count.</param>
    internal Loops(IContenderNode node, int inFlight, Latencies latencies, KeySlice keys, string? coldKeyPrefix, long windowStart)
    {
        WindowStart = windowStart;
        Latencies = latencies;
        Keys = keys;
        ColdKeyPrefix = coldKeyPrefix;
        _all = Task.WhenAll(Enumerable.Range(1, inFlight)
            .Select(number => Task.Run(() => node.LoopAsync(new Loop(this, number)))));
    }

    /// <summary>Whether no more requests start, and no more replies count.</summary>
    internal bool IsOver => _isOver;

    /// <summary>The first failure; null if nothing failed.</summary>
    internal string? Fault => _fault;

    internal Latencies Latencies { get; }

    internal long WindowStart { get; }

    internal KeySlice Keys { get; }

    /// <inheritdoc cref="RunClosedLoop.ColdKeyPrefix"/>
    internal string? ColdKeyPrefix { get; }

    internal void Stop() => _isOver = true;

    /// <summary>Waits for the last request, and returns the count over all loops.</summary>
    internal async Task<LoopCount> CountAsync() => (await _all).Aggregate(default(LoopCount), (sum, count) => sum + count);

    internal void Note(string fault) => _fault ??= fault;
}
