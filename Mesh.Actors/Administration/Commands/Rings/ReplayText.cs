using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Routing;

namespace Mesh.Administration;

/// <summary>Formats the result of a replay as text and as JSON.</summary>
internal static class ReplayText
{
    public static IEnumerable<OutputPart> Parts(ReplayReport report, string? with)
    {
        if (!report.Unused.IsEmpty)
        {
            yield return Output.LineOf(
                $"Ignored settings: {string.Join(", ", report.Unused)}. A replay uses only mesh.ring.points-per-weight, "
                + "and the policy and keyless-policy of the services in the file.");
        }

        if (report.LeftOut > 0)
        {
            yield return Output.LineOf(Text(
                $"{report.LeftOut:N0} decisions skipped: records omit stand-ins, and hold at most {CandidateSnapshot.MaxMembers} nodes."));
        }

        if (report.Replayed == 0)
        {
            yield return Output.LineOf($"No decisions of {report.Node} were replayed.");
        }
        else if (report.Differ == 0)
        {
            yield return Output.LineOf(new OutputSpan(
                Text($"All {report.Replayed:N0} decisions of {report.Node} have the same result."), Tone.Good));
        }
        else
        {
            yield return Output.LineOf(Text(
                $"{report.Differ:N0} of {report.Replayed:N0} decisions of {report.Node} ({Percent(report.Differ, report)}) go to another node."));
        }

        if (with is null)
        {
            yield break;
        }

        foreach (var part in Output.Table(
            [new("NODE"), new("BEFORE", ToTheRight: true), new("", ToTheRight: true), new("AFTER", ToTheRight: true), new("", ToTheRight: true)],
            report.Nodes.Select(node => Row(node, report))))
        {
            yield return part;
        }
    }

    public static JsonNode Document(ReplayReport report) => JsonSerializer.SerializeToNode(
        new ReplayDocument(
            report.Node,
            report.Replayed,
            report.Differ,
            report.LeftOut,
            [.. report.Nodes.Select(node => new ReplayedNodeDocument(node.Name.Length == 0 ? null : node.Name, node.Before, node.After))],
            report.Unused),
        StateJson.RelaxedEscaping.ReplayDocument)!;

    private static ImmutableArray<OutputSpan> Row((string Name, int Before, int After) node, ReplayReport report) =>
    [
        node.Name.Length == 0 ? "nobody" : node.Name,
        Text($"{node.Before:N0}"),
        Percent(node.Before, report),
        Text($"{node.After:N0}"),
        Percent(node.After, report),
    ];

    private static string Percent(int part, ReplayReport report) => Text($"{(double)part / Math.Max(1, report.Replayed):0.0 %}");

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
