using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Result of <c>mesh verify</c> as text, as JSON, and as the failure of the command. Pure.</summary>
/// <param name="Keys">Number of keys compared for each service.</param>
/// <param name="Seed">Seed of the keys.</param>
/// <param name="Services">One result per service.</param>
/// <param name="Silent">The nodes that did not answer at all, each with the reason.</param>
internal sealed record VerificationTable(
    int Keys, long Seed, ImmutableArray<Verification> Services, ImmutableArray<(string Node, string Fault)> Silent)
{
    private (string Node, string Fault)[] AllSilent =>
        [.. Silent.Concat(Services.SelectMany(service => service.Silent)).DistinctBy(one => one.Node).OrderBy(one => one.Node, StringComparer.Ordinal)];

    /// <summary>Why the command fails; null when all nodes answered and route alike.</summary>
    public string? Fault()
    {
        string[] faults =
        [
            .. Services.Where(one => !one.Odd.IsEmpty).Select(one =>
                $"{string.Join(", ", one.Odd)} {(one.Odd.Length == 1 ? "routes" : "route")} {one.Service} differently from the other "
                + $"{(one.Alike == 1 ? "node" : "nodes")}."),
            .. AllSilent is { Length: > 0 } silent
                ? [$"{string.Join(", ", silent.Select(one => one.Node))} did not answer."]
                : Array.Empty<string>(),
        ];
        return faults is [] ? null : string.Join('\n', faults);
    }

    /// <summary>Formats the table, the disputed keys and the nodes without an answer.</summary>
    public Output Output() => new(
        JsonSerializer.SerializeToNode(Document(), StateJson.RelaxedEscaping.VerificationDocument),
        [
            Inspection.Output.LineOf(Text($"Compared the owners of {Keys:N0} keys per service on each node (seed {Seed}).")),
            Inspection.Output.LineOf(),
            .. Services.IsEmpty
                ? [Inspection.Output.LineOf("None of the nodes that answered knows of a service.")]
                : Inspection.Output.Table([new("SERVICE"), new("ALIKE", true), new("ROUTES")], Services.Select(Row)),
            .. Services.Where(one => one.Example is not null).SelectMany(Example),
            .. AllSilent.Length == 0 ? Array.Empty<OutputPart>() : [Inspection.Output.LineOf()],
            .. AllSilent.Select(one => Inspection.Output.LineOf(new OutputSpan($"{one.Node}: {one.Fault}", Tone.Bad))),
        ]);

    private static ImmutableArray<OutputSpan> Row(Verification service) =>
    [
        service.Service,
        Text($"{service.Alike} of {service.Alike + service.Odd.Length}"),
        service.Odd.IsEmpty ? new("alike", Tone.Good) : new($"different: {string.Join(", ", service.Odd)}", Tone.Bad),
    ];

    private static IEnumerable<OutputPart> Example(Verification service) =>
    [
        Inspection.Output.LineOf(),
        Inspection.Output.LineOf($"{service.Service} / {service.Example!.Key}"),
        .. service.Example.Owners
            .GroupBy(one => one.Owner, one => one.Node)
            .Select(group => Inspection.Output.LineOf($"  owner {group.Key ?? "none"}, according to {string.Join(", ", group)}")),
    ];

    private VerificationDocument Document() => new(
        Keys,
        Seed,
        Fault() is null,
        [.. Services.Select(one => new VerifiedServiceDocument(one.Service, one.Alike, one.Odd, DocumentOf(one.Example)))],
        [.. AllSilent.Select(one => new UnansweredDocument(one.Node, one.Fault))]);

    private static DisputedKeyDocument? DocumentOf(DisputedKey? example) => example is null
        ? null
        : new(example.Key, [.. example.Owners.Select(one => new KeyOwnerDocument(one.Node, one.Owner))]);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
