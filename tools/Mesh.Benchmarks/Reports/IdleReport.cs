using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Idle;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>idle</c> as a document.</summary>
internal static class IdleReport
{
    private const string Mesh = "mesh";
    private const double GoalProcessor = 1;
    private const double GoalSwitches = 100;

    internal static Findings Of(
        string load, ImmutableArray<IContender> contenders, ILookup<string, IdleFigures> found, ImmutableArray<string> faults)
    {
        ImmutableArray<Goal> goals =
        [
            Goal.NoMore($"{Mesh}: an idle node's processor time", GoalProcessor, Median(found[Mesh], figures => figures.Processor), "% of one"),
            Goal.NoMore($"{Mesh}: an idle node's context switches", GoalSwitches, Median(found[Mesh], figures => figures.Switches), "a second"),
        ];
        return new Findings(
            [
                "# Resource use of three idle nodes",
                "",
                .. Surroundings.Lines(),
                $"- {load}; results are means of the three nodes and medians of the rounds",
                "",
                .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. GoalTable.Lines(goals),
                .. Report.Head("contender", "% of a processor", "context switches/s", "MB", "rounds"),
                .. found.Select(Row),
                "",
                .. Report.Faults(faults),
            ],
            goals,
            faults.IsEmpty);
    }

    private static string Row(IGrouping<string, IdleFigures> contender) => Report.Row(
        contender.Key,
        $"{Median(contender, figures => figures.Processor):N2}",
        $"{Median(contender, figures => figures.Switches):N0}",
        $"{Median(contender, figures => figures.Megabytes):N0}",
        $"{contender.Count()}");

    private static double? Median(IEnumerable<IdleFigures> rounds, Func<IdleFigures, double> figure) =>
        rounds.Any() ? Spread.Of(rounds.Select(figure)).Median : null;
}
