using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Idle;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>light-traffic</c> as a document.</summary>
internal static class LightTrafficReport
{
    internal static Findings Of(Plan plan, int perSecond, TimeSpan jitTimeout, LightTrafficRun run) => new(
        [
            "# Processor time of light traffic",
            "",
            .. Surroundings.Lines(),
            DurableReport.DatabaseLine,
            $"- load: one of {plan.NodeCount} nodes sends {perSecond} requests a second to {plan.KeyCount:N0} keys",
            $"- method: {plan.Runs} runs with new processes, each of {plan.Rounds} rounds in which the clusters take turns with an idle window"
                + $" and a loaded window of {plan.Seconds} s",
            $"- JIT: {QuietWindows.Describe(jitTimeout)}",
            "- figures: percent of one processor, for all nodes together; the median of the rounds, and their range",
            "",
            .. plan.Contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
            "",
            .. Report.Head("contender", "idle nodes", "added in the nodes", "added in PostgreSQL", "added in total", "JIT time"),
            .. run.Samples.GroupBy(sample => sample.Contender).Select(samples => CreateRow(samples, plan.NodeCount)),
            "",
            .. Report.Faults(run.Faults),
        ],
        IsWhole: run.Faults.Count == 0);

    private static string CreateRow(IGrouping<string, LightTrafficSample> samples, int nodes)
    {
        return Report.Row(
            samples.Key,
            Format(sample => sample.Idle.Processor * nodes),
            Format(GetAddedInNodes),
            Format(GetAddedInDatabase),
            Format(sample => GetAddedInNodes(sample) + GetAddedInDatabase(sample)),
            Format(sample => Math.Max(sample.Idle.Jit, sample.Loaded.Jit) * nodes));

        double GetAddedInNodes(LightTrafficSample sample) => (sample.Loaded.Processor - sample.Idle.Processor) * nodes;

        static double GetAddedInDatabase(LightTrafficSample sample) => sample.Loaded.Database - sample.Idle.Database;

        string Format(Func<LightTrafficSample, double> figure)
        {
            var spread = Spread.Of(samples.Select(figure));
            return $"{spread.Median:N1} ({spread.ToRange("N1")})";
        }
    }
}
