using System.Collections.Immutable;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Keys;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>keys</c> as a document.</summary>
internal static class KeysReport
{
    private const string Mesh = "mesh-keyed";
    private const string Typed = "mesh-typed-state";
    private const string Orleans = "orleans";

    internal static Findings Of(int keys, ImmutableArray<IContender> contenders, ImmutableArray<KeyFootprint> found, ImmutableArray<string> faults)
    {
        var sizes = found.ToDictionary(one => one.Contender, one => one.Used);
        double? ratio = sizes.TryGetValue(Mesh, out var own) && sizes.TryGetValue(Orleans, out var other) ? own / other : null;
        ImmutableArray<Goal> goals =
        [
            Goal.AtMost($"{Mesh}: memory of an active key", 0.5, ratio, Orleans),
            Goal.NoMore($"{Typed}: memory of an active key", 700, sizes.TryGetValue(Typed, out var typed) ? typed : null, "B"),
        ];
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
                .. GoalTable.Lines(goals),
                .. Report.Head("contender", "heap bytes per key", "resident bytes per key"),
                .. found.Select(one => Report.Row(one.Contender, $"{one.Used:N0}", $"{one.Resident:N0}")),
                "",
                .. Report.Faults(faults),
            ],
            goals,
            faults.IsEmpty);
    }
}
