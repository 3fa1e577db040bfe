namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>A load under which contenders are measured.</summary>
/// <param name="Inside">Whether the caller is one of the nodes. Otherwise it is a process that hosts no keys.</param>
/// <param name="InFlight">How many requests are in flight at any time.</param>
internal readonly record struct Cell(bool Inside, int InFlight)
{
    /// <summary>The delay that is added to each answer of PostgreSQL; null if the benchmark has no database.</summary>
    public int? LatencyMilliseconds { get; init; }

    /// <summary>Whether each request goes to a new key, which is not in memory.</summary>
    public bool IsCold { get; init; }

    public override string ToString() =>
        $"{(LatencyMilliseconds is { } latency ? $"{latency} ms, " : "")}{InFlight:N0} in flight"
        + $"{(Inside ? "" : ", caller outside")}{(IsCold ? ", cold keys" : "")}";
}
