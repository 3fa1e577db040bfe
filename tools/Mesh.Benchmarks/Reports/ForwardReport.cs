using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Forwarding;
using Mesh.Benchmarks.Http;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>forward</c> as a document.</summary>
internal static class ForwardReport
{
    internal static Findings Of(
        GatewayPlan plan, ImmutableArray<HttpServer> servers, Medians medians, ImmutableArray<string> faults)
    {
        return new Findings(
            [
                "# HTTP/1.1 forwarding through one node",
                "",
                .. Surroundings.Lines(),
                $"- load: {plan.Connections} connections kept alive, one request in flight on each, {Workload.PayloadBytes} bytes echoed by"
                    + $" three Kestrel processes behind each forwarder; {plan.Rounds} rounds, forwarders in turn, with new processes each time;"
                    + $" warm-up {plan.WarmUpSeconds} s, then {plan.Seconds} s",
                "",
                .. servers.Select(server => $"- **{server.Name}**: {server.Description}"),
                "",
                .. ComparisonTable.Lines(medians, ForwardServers.Mesh, ForwardServers.Yarp),
                .. LoopTable.Lines(medians),
                Added(plan, medians),
                "",
                .. Report.Faults(faults),
            ],
            faults.IsEmpty);
    }

    private static string Added(GatewayPlan plan, Medians medians)
    {
        double Of(string server, Func<LoopFigures, double> figure) =>
            medians.Of(server, plan.Cell, figure)?.Median ?? double.NaN;
        var (p50, p99) = (
            Of(ForwardServers.Mesh, figures => figures.P50) - Of(ForwardServers.Yarp, figures => figures.P50),
            Of(ForwardServers.Mesh, figures => figures.P99) - Of(ForwardServers.Yarp, figures => figures.P99));
        return $"Additional latency compared with plain YARP at {plan.Connections} connections: p50 {p50:N0} µs, p99 {p99:N0} µs.";
    }
}
