using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Http;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>gateway</c> as a document.</summary>
internal static class GatewayReport
{
    private const double GoalRatio = 0.6;

    internal static Findings Of(GatewayPlan plan, Medians medians, ImmutableArray<string> faults)
    {
        var goal = GoalOf(plan, medians);
        return new Findings([.. Lines(plan, medians, goal, faults)], [goal], faults.IsEmpty);
    }

    private static IEnumerable<string> Lines(
        GatewayPlan plan, Medians medians, Goal goal, ImmutableArray<string> faults) =>
    [
        "# HTTP/1.1 throughput of one gateway",
        "",
        .. Surroundings.Lines(),
        $"- load: {plan.Connections} connections kept alive, one request in flight on each, {Workload.KeyCount:N0} keys,"
            + $" {Workload.PayloadBytes} bytes echoed; {plan.Rounds} rounds, servers in turn, with new processes each time; warm-up"
            + $" {plan.WarmUpSeconds} s, then {plan.Seconds} s; results are medians, and goals use the median ratio per round; CPU time includes the caller, and allocations are the caller's only",
        "",
        .. HttpServer.All.Select(server => $"- **{server.Name}**: {server.Description}"),
        "",
        .. GoalTable.Lines([goal]),
        .. LoopTable.Lines(medians, plan.Cell),
        .. Report.Faults(faults),
    ];

    private static Goal GoalOf(GatewayPlan plan, Medians medians) => Goal.AtLeast(
        "mesh-gateway: requests/s",
        GoalRatio,
        medians.Ratio(HttpServer.Gateway.Name, HttpServer.Kestrel.Name, plan.Cell, figures => figures.PerSecond),
        HttpServer.Kestrel.Name);
}
