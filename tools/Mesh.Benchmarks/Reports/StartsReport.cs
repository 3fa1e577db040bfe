using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Starts;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>starts</c> as a document.</summary>
internal static class StartsReport
{
    /// <summary>Creates the report from the samples of each process, by the name of its contender.</summary>
    internal static Findings Create(IEnumerable<StartContender> contenders, ILookup<string, StartSample[]> processes) => new(
        [
            "# Cold and warm starts",
            "",
            .. Surroundings.Lines(),
            "- ranges over the rounds; a cold start is the first in a process, and a warm start is the median of the later starts",
            "",
            .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
            "",
            .. Report.Head("contender", "cold, CPU s", "cold, s", "warm, CPU s", "warm with its stop, CPU s", "warm, s"),
            .. processes.Select(rounds => Report.Row(
                rounds.Key,
                FormatCold(rounds, sample => sample.CpuSeconds),
                FormatCold(rounds, sample => sample.Seconds),
                FormatWarm(rounds, sample => sample.CpuSeconds),
                FormatWarm(rounds, sample => sample.CpuSecondsWithStop),
                FormatWarm(rounds, sample => sample.Seconds))),
        ],
        IsWhole: true);

    private static string FormatCold(IEnumerable<StartSample[]> rounds, Func<StartSample, double> figure) =>
        Spread.Of(rounds.Select(samples => figure(samples[0]))).ToRange("N1");

    private static string FormatWarm(IEnumerable<StartSample[]> rounds, Func<StartSample, double> figure) =>
        Spread.Of(rounds.Select(samples => Spread.Of(samples.Skip(1).Select(figure)).Median)).ToRange("N2");
}
