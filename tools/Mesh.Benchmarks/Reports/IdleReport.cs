using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Idle;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>idle</c> as a document.</summary>
internal static class IdleReport
{
    internal static Findings Of(
        string load, ImmutableArray<IContender> contenders, ILookup<string, IdleFigures> found, ImmutableArray<string> faults)
    {
        return new Findings(
            [
                "# Resource use of three idle nodes",
                "",
                .. Surroundings.Lines(),
                $"- {load}; results are means of the three nodes and medians of the rounds",
                "",
                .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. Report.Head("contender", "% of a processor", "JIT time, %", "context switches/s", "MB", "rounds"),
                .. found.Select(Row),
                "",
                .. Report.Faults(faults),
            ],
            faults.IsEmpty);
    }

    private static string Row(IGrouping<string, IdleFigures> contender) => Report.Row(
        contender.Key,
        $"{Median(contender, figures => figures.Processor):N2}",
        $"{Median(contender, figures => figures.Jit):N2}",
        $"{Median(contender, figures => figures.Switches):N0}",
        $"{Median(contender, figures => figures.Megabytes):N0}",
        $"{contender.Count()}");

    private static double? Median(IEnumerable<IdleFigures> rounds, Func<IdleFigures, double> figure) =>
        rounds.Any() ? Spread.Of(rounds.Select(figure)).Median : null;
}
