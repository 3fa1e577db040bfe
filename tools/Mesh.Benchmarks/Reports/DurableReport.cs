using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Keys;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>durable</c> as a document.</summary>
internal static class DurableReport
{
    /// <summary>The list item that describes PostgreSQL.</summary>
    internal static string DatabaseLine =>
        $"- database: {BenchmarkServer.Version} with default settings (synchronous_commit = on) except max_connections, without TLS,"
        + " on the same machine as the nodes; "
        + (BenchmarkServer.HasProxy
            ? "a proxy delays its answers by the milliseconds of a load, and counts among the other processes"
            : "connections are direct");

    internal static Findings Of(Plan plan, Medians medians, int keys, ImmutableArray<KeyFootprint> memory, ImmutableArray<string> faults)
    {
        var loops = ClusterReport.Of(
            "Stored state in PostgreSQL",
            plan,
            medians,
            faults,
            DatabaseLine,
            "- keys: all keys are loaded before the warm-up; with \"cold keys\", each request goes to a new key",
            "- CPU time: the ratio includes PostgreSQL's time"
                + (plan.Interleaving == Interleaving.SideBySide ? ", with the background work that the idle clusters cause in the shared server" : ""));
        return loops with { Lines = [.. loops.Lines, .. memory.IsEmpty ? [] : Memory(keys, memory)] };
    }

    private static IEnumerable<string> Memory(int keys, ImmutableArray<KeyFootprint> memory) =>
    [
        "## Memory of an active key",
        "",
        $"Growth of three nodes by one request to each of {keys:N0} keys, after full garbage collections before and after.",
        "",
        .. Report.Head("contender", "heap bytes per key", "resident bytes per key"),
        .. memory.Select(one => Report.Row(one.Contender, $"{one.Used:N0}", $"{one.Resident:N0}")),
        "",
    ];
}
