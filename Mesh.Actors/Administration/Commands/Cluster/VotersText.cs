using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Configuration;
using Mesh.Inspection;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>Formats the voters, as one node sees them.</summary>
internal static class VotersText
{
    /// <summary>Returns the voters, each with its node and since when it is silent.</summary>
    public static Output Of(ManagedNode node)
    {
        var (leases, now) = (node.Plane.Leases, node.Context.Clock.Monotonic());
        var voters = node.Voters.Voters;
        var silent = leases.Own.SilentAt(now).ToDictionary(voter => voter.Address);
        var rows = voters.Addresses
            .Select(voter => (Address: voter, Name: NameOf(node, voter), IsSilent: silent.ContainsKey(voter)))
            .ToArray();
        var majority = Voters.Majority(rows.Length);
        var answering = rows.Count(voter => !voter.IsSilent);
        var document = new JsonObject
        {
            ["number"] = voters.Number,
            ["majority"] = majority,
            ["voters"] = new JsonArray([.. rows.Select(voter => (JsonNode)new JsonObject
            {
                ["address"] = voter.Address.ToString(), ["node"] = voter.Name, ["answers"] = !voter.IsSilent,
            })]),
        };
        return new(
            document,
            [
                Output.LineOf(new OutputSpan(
                    $"{answering} of {rows.Length} voters answer. A quorum requires {majority}.",
                    answering >= majority ? Tone.Good : Tone.Bad)),
                Output.LineOf(),
                .. Output.Table(
                    [new("VOTER"), new("NODE"), new("STATE")],
                    rows.Select(voter => (ImmutableArray<OutputSpan>)
                    [
                        voter.Address.ToString(),
                        voter.Name ?? "-",
                        voter.IsSilent
                            ? new($"silent {VoterText.Since(silent[voter.Address], node.Context.Clock.GetUtcNow())}", Tone.Bad)
                            : new("answers", Tone.Good),
                    ])),
                .. answering >= majority ? [] : Lost(node),
            ]);
    }

    /// <summary>Lists the voters by the names of their nodes, or by their addresses where there is none.</summary>
    public static string Names(ManagedNode node, VoterList voters) =>
        string.Join(", ", voters.Addresses.Select(voter => NameOf(node, voter) ?? voter.ToString()));

    private static IEnumerable<OutputPart> Lost(ManagedNode node) =>
    [
        Output.LineOf(),
        .. node.State.WaitsFor is { } why ? LabelledText.Paragraph($"This node is not in a cluster: {why}.") : [],
        .. LabelledText.Paragraph("Start the voters that do not answer. If a majority is permanently lost, run: pbm mesh voters recover"),
    ];

    private static string? NameOf(ManagedNode node, HostPort voter) =>
        node.State.View.Members.FirstOrDefault(member => Voters.AddressOf(member.Address) == voter)?.Name
        ?? (voter == node.Plane.Leases.Voters.Own ? node.State.NodeName : null);
}
