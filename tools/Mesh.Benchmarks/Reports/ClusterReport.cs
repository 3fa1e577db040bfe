using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>cluster</c> or <c>tls</c> as a document.</summary>
internal static class ClusterReport
{
    internal static Findings Of(string title, Plan plan, Medians medians, ImmutableArray<Goal> goals, ImmutableArray<string> faults) =>
        new([.. Lines(title, plan, medians, goals, faults)], goals, faults.IsEmpty);

    private static IEnumerable<string> Lines(
        string title, Plan plan, Medians medians, ImmutableArray<Goal> goals, ImmutableArray<string> faults) =>
    [
        $"# {title}",
        "",
        .. Surroundings.Lines(),
        $"- load: {Workload.KeyCount:N0} keys, {Workload.PayloadBytes} bytes echoed; {Plan.Nodes} nodes on loopback;"
            + $" {Turns(plan)}; warm-up {plan.WarmUpSeconds} s for each"
            + $" load, then {plan.Seconds} s for each; results are medians, and goals use the median ratio per round",
        "- an inside caller runs in one of the nodes, and an outside caller is a separate process that hosts no keys,"
            + " started for its measurement; CPU time covers all nodes and the caller, and allocations cover the caller's process",
        "",
        .. plan.Contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
        "",
        .. GoalTable.Lines(goals),
        .. medians.Cells.SelectMany(cell => LoopTable.Lines(medians, cell)),
        .. Report.Faults(faults),
    ];

    private static string Turns(Plan plan) => plan.Turns > 0
        ? $"{plan.Rounds} starts of the same nodes, {plan.Turns} rounds each, with the garbage collector of Mesh.Node; telemetry switched off and on"
            + $" in turn, {Plan.SettleSeconds} s before each measurement"
        : plan.Order;
}
