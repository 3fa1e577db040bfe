using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Failover;

namespace Mesh.Benchmarks.Reports;

/// <summary>A <see cref="WaitsRun"/> as a document.</summary>
internal static class WaitsReport
{
    internal static Findings Create(ILookup<FailoverCase, WaitFigures> samples, ImmutableArray<string> faults) => new(
        [
            "# The longest wait after a kill",
            "",
            .. Surroundings.Lines(),
            $"- load: {MeasureWaits.Keys} keys with one caller each, inside the first of {FailoverPlan.Nodes} nodes; a caller pauses for"
                + $" {MeasureWaits.Pause.TotalMilliseconds} ms after an answer, and repeats a request after {WaitsRun.Timeout.TotalSeconds} s",
            "- fault: SIGKILL for the last node; a wait lasts from the first attempt until the answer",
            "- method: the cases take turns, each with a new cluster; a range is from the lowest to the highest round",
            "",
            .. samples.Select(rounds => rounds.Key.Contender).Distinct().Select(contender => $"- **{contender.Name}**: {contender.Description}"),
            "",
            .. Report.Head("contender", "timers", "longest wait s", "median s", "repeated requests", "before the kill: longest wait s", "rounds"),
            .. samples.Select(CreateRow),
            "",
            .. Report.Faults(faults),
        ],
        faults.IsEmpty);

    private static string CreateRow(IGrouping<FailoverCase, WaitFigures> rounds)
    {
        var longest = Spread.Of(rounds.Select(figures => figures.LongestSeconds));
        return Report.Row(
            rounds.Key.Contender.Name,
            rounds.Key.TuningName,
            longest.ToRange("N2"),
            $"{longest.Median:N2}",
            Spread.Of(rounds.Select(figures => (double)figures.Repeats)).ToRange("N0"),
            Spread.Of(rounds.Select(figures => figures.LongestBeforeSeconds)).ToRange("N2"),
            $"{rounds.Count()}");
    }
}
