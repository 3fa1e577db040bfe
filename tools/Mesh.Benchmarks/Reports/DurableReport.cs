using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Keys;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>durable</c> as a document.</summary>
internal static class DurableReport
{
    internal static Findings Of(Plan plan, Medians medians, int keys, ImmutableArray<KeyFootprint> memory, ImmutableArray<string> faults)
    {
        ImmutableArray<Goal> goals = [.. Goals.JudgeDurable(medians)];
        return new Findings(
            [
                "# State in PostgreSQL, closed loop",
                "",
                .. Surroundings.Lines(),
                $"- database: {PostgresServer.Version}, as it is installed (synchronous_commit = on), without TLS, on the same machine and disk as all"
                    + " nodes; a database for each start",
                $"- load: {Workload.KeyCount:N0} keys, a record of {PreparedUpdate.StateBytes} bytes of JSON; {Plan.Nodes} nodes on loopback, the caller in one"
                    + $" of them; {plan.Order}; warm-up {plan.WarmUpSeconds} s for each load, then"
                    + $" {plan.Seconds} s for each; results are medians, and goals use the median ratio per round",
                "- CPU is of the nodes, without the database, whose part is in \"others' processors\"; bytes are of the caller's process",
                "",
                .. plan.Contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. GoalTable.Lines(goals),
                .. medians.Cells.SelectMany(cell => LoopTable.Lines(medians, cell)),
                .. memory.IsEmpty ? [] : Memory(keys, memory),
                .. Report.Faults(faults),
            ],
            goals,
            faults.IsEmpty);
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
