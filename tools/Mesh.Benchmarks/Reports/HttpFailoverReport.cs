using System.Collections.Immutable;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Forwarding;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>http-failover</c> as a document.</summary>
internal static class HttpFailoverReport
{
    internal static Findings Of(
        HttpFailoverPlan plan, ImmutableArray<HttpFailoverSample> samples, ImmutableArray<string> faults)
    {
        return new Findings(
            [
                "# HTTP failover with Mesh, nginx and HAProxy",
                "",
                .. Surroundings.Lines(),
                $"- load: {plan.PerSecond:N0} GET/s, open loop; a request fails if it does not get status 200 within 5 s;"
                    + $" three servers (Kestrel) that answer 100 bytes after 2 ms, one of which fails after {plan.BeforeSeconds} s, for"
                    + $" {plan.FaultSeconds} s; {plan.AfterSeconds} s more are measured; each case uses new servers and proxies",
                "- a late request took more than 100 ms; the last failure is the time from the fault to the start of the last failed request",
                "",
                .. ProxyKind.All.Select(proxy => plan.Proxies.Contains(proxy)
                    ? $"- **{proxy.Name}**: {proxy.Description}"
                    : $"- **{proxy.Name}**: not installed on this machine, not measured"),
                "",
                .. plan.Cases.SelectMany(what => Table(what, samples)),
                .. Report.Faults(faults),
            ],
            faults.IsEmpty);
    }

    private static IEnumerable<string> Table(HttpFailoverCase what, ImmutableArray<HttpFailoverSample> samples) =>
    [
        $"## {what}",
        "",
        .. Report.Head("proxy", "failed", "of", "last failure ms", "late", "longest ms", "longest before ms", "failures"),
        .. samples.Where(sample => sample.Case == what).Select(sample => Row(sample.Proxy, sample.Figures)),
        "",
    ];

    private static string Row(string proxy, OpenLoopFigures figures) => Report.Row(
        proxy,
        $"{figures.Failed:N0}",
        $"{figures.Requests:N0}",
        $"{figures.LastFailureMilliseconds:N0}",
        $"{figures.Late:N0}",
        $"{figures.LongestMilliseconds:N0}",
        $"{figures.LongestBeforeMilliseconds:N0}",
        figures.Kinds.IsEmpty ? "-" : string.Join(", ", figures.Kinds.Select(kind => $"{kind.Value} {kind.Key}")));
}
