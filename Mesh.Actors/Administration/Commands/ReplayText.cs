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
                $"Not used: {string.Join(", ", report.Unused)}. "
                + "A replay reads mesh.ring.points-per-weight, and policy and keyless-policy of the services in the file.");
        }

        if (report.LeftOut > 0)
        {
            yield return Output.LineOf(Text(
                $"{report.LeftOut:N0} are left out: a record holds neither who stands in for an owner, nor more than {CandidateSnapshot.MaxMembers} nodes."));
        }

        if (report.Replayed == 0)
        {
            yield return Output.LineOf($"No decision of {report.Node} was made again.");
        }
        else if (report.Differ == 0)
        {
            yield return Output.LineOf(new OutputSpan(
                Text($"All {report.Replayed:N0} decisions of {report.Node} come out alike."), Tone.Good));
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
