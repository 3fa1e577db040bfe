using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;

namespace Mesh.Benchmarks.Reports;

/// <summary>The result of a <see cref="Plan"/> as a document.</summary>
internal static class ClusterReport
{
    /// <param name="title">The document's title.</param>
    /// <param name="plan">What was measured.</param>
    /// <param name="medians">The results.</param>
    /// <param name="faults">What went wrong.</param>
    /// <param name="notes">Further items for the list that describes the setup.</param>
    internal static Findings Of(string title, Plan plan, Medians medians, ImmutableArray<string> faults, params IEnumerable<string> notes) => new(
        [
            $"# {title}",
            "",
            .. Surroundings.Lines(),
            $"- load: closed loop, {Count(plan.KeyCount, "key")}, {DescribePayload(plan)}; {Count(plan.NodeCount, "node")} on loopback",
            "- caller: one of the nodes"
                + (plan.Cells.All(cell => cell.Inside) ? "" : ", or where the load says \"caller outside\", a process that hosts no keys"),
            $"- method: {plan.Method}; a range is from the lowest to the highest run",
            .. notes,
            "",
            .. plan.Contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
            "",
            .. ComparisonTable.Lines(medians),
            .. LoopTable.Lines(medians),
            .. Report.Faults(faults),
        ],
        faults.IsEmpty);

    private static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count:N0} {noun}s";

    private static string DescribePayload(Plan plan) => string.Join(" or ", plan.Contenders
        .Select(contender => Contestants.TakesRecords(contender)
            ? $"records of {PreparedStatement.StateBytes} bytes as JSON"
            : $"{Workload.PayloadBytes} bytes echoed")
        .Distinct());
}
