using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Overload;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>overload</c> as a document.</summary>
internal static class OverloadReport
{
    internal static Findings Create(OverloadPlan plan, IReadOnlyList<OverloadSample> samples, IReadOnlyList<string> faults) => new(
        [
            "# Overload and a starved node",
            "",
            .. Surroundings.Lines(),
            $"- rounds: {plan.Rounds}, each with new clusters; a range is from the lowest to the highest round",
            "",
            .. Contestants.InOverload
                .Where(contender => samples.Any(sample => sample.Contender == contender.Name))
                .Select(contender => $"- **{contender.Name}**: {contender.Description}"),
            "",
            .. plan.IsStarvedOnly ? [] : DescribeOverloadedKey(plan, samples),
            "## A starved node",
            "",
            $"{OverloadPlan.FastKeys.Count} keys get {OverloadPlan.SteadyRate} calls/s. After {plan.Starvation.AfterSeconds:0.#} s, "
                + $"the thread pool of one node is starved for {plan.Starvation.Seconds:0.#} s.",
            "",
            .. CreateTables(plan.SteadyLoad, samples.ToLookup(sample => sample.Contender, sample => sample.Starvation)),
            .. Report.Faults(faults),
        ],
        faults.Count == 0);

    private static IEnumerable<string> DescribeOverloadedKey(OverloadPlan plan, IReadOnlyList<OverloadSample> samples) =>
    [
        "## An overloaded key",
        "",
        $"One key waits {OverloadPlan.SlowMilliseconds} ms in each call. It gets {OverloadPlan.OverloadRate} calls/s for "
            + $"{OverloadPlan.OverloadSteps * plan.StepSeconds:0.#} s, and then {OverloadPlan.RecoveryRate} calls/s.",
        "",
        .. CreateTables(plan.Overload, samples.ToLookup(sample => sample.Contender, sample => sample.Overload!)),
    ];

    private static IEnumerable<string> CreateTables(RunTimeline load, ILookup<string, Timeline> contenders) =>
    [
        .. Report.Head("Contender", "Calls", "Failed", "Slowest call, s", "Failures"),
        .. contenders.Select(rounds => Report.Row(
            rounds.Key,
            FormatRange(rounds, round => round.Calls, "N0"),
            FormatRange(rounds, round => round.Failures.Values.Sum(), "N0"),
            FormatRange(rounds, round => round.SlowestSeconds, "N1"),
            FormatFailures([.. rounds]))),
        "",
        .. Report.Head(
        [
            "Seconds",
            .. contenders.Select(rounds => $"{rounds.Key}: replies/s"),
            .. contenders.Select(rounds => $"{rounds.Key}: slowest reply, s"),
        ]),
        .. Enumerable.Range(0, load.Steps).Select(step => Report.Row(
        [
            $"{step * load.StepSeconds:0.#} to {(step + 1) * load.StepSeconds:0.#}",
            .. contenders.Select(rounds => FormatRange(rounds, round => round.Steps[step].RepliesPerSecond, "N0")),
            .. contenders.Select(rounds => FormatRange(rounds, round => round.Steps[step].SlowestSeconds, "N1")),
        ])),
        "",
    ];

    private static string FormatFailures(Timeline[] rounds)
    {
        var kinds = rounds.SelectMany(round => round.Failures.Keys).Distinct().Order(StringComparer.Ordinal);
        var counts = kinds.Select(kind => $"{kind}: {FormatRange(rounds, round => round.Failures.GetValueOrDefault(kind), "N0")}");
        return string.Join("; ", counts.DefaultIfEmpty("None"));
    }

    private static string FormatRange(IEnumerable<Timeline> rounds, Func<Timeline, double?> getValue, string format)
    {
        var values = rounds.Select(getValue).OfType<double>().ToList();
        return values.Count == 0 ? "None" : Spread.Of(values).ToRange(format);
    }
}
