using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Keys;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>keys</c> as a document.</summary>
internal static class KeysReport
{
    internal static Findings Of(int keys, ImmutableArray<IContender> contenders, ImmutableArray<KeyFootprint> found, ImmutableArray<string> faults)
    {
        return new Findings(
            [
                "# Memory of active keys",
                "",
                .. Surroundings.Lines(),
                $"- load: one request to each of {keys:N0} keys, whose actors have no state of their own, or a small record where state is named; growth of three nodes, after full"
                    + " garbage collections before and after",
                "",
                .. contenders.Select(contender => $"- **{contender.Name}**: {contender.Description}"),
                "",
                .. Report.Head("contender", "heap bytes per key", "resident bytes per key"),
                .. found.Select(one => Report.Row(one.Contender, $"{one.Used:N0}", $"{one.Resident:N0}")),
                "",
                .. Report.Faults(faults),
            ],
            faults.IsEmpty);
    }
}
