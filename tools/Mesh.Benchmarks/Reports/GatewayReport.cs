using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Http;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>gateway</c> as a document.</summary>
internal static class GatewayReport
{
    internal static Findings Of(GatewayPlan plan, Medians medians, ImmutableArray<string> faults) =>
        new([.. Lines(plan, medians, faults)], faults.IsEmpty);

    private static IEnumerable<string> Lines(GatewayPlan plan, Medians medians, ImmutableArray<string> faults) =>
    [
        "# HTTP/1.1 throughput of one gateway",
        "",
        .. Surroundings.Lines(),
        $"- load: {plan.Connections} connections kept alive, one request in flight on each, {Workload.KeyCount:N0} keys,"
            + $" {Workload.PayloadBytes} bytes echoed; {plan.Rounds} rounds, servers in turn, with new processes each time; warm-up"
            + $" {plan.WarmUpSeconds} s, then {plan.Seconds} s; CPU time includes the caller, and allocations are the caller's only",
        "",
        .. HttpServer.All.Select(server => $"- **{server.Name}**: {server.Description}"),
        "",
        .. ComparisonTable.Lines(medians, HttpServer.Gateway.Name, HttpServer.Kestrel.Name),
        .. LoopTable.Lines(medians),
        .. Report.Faults(faults),
    ];
}
