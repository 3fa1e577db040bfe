using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Inspection;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Formats the certificates of all nodes: what each presents, and who trusts which authority.</summary>
internal static class CertsText
{
    // The answers take time to arrive.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    /// <summary>Formats the answers.</summary>
    /// <param name="answers">One per node, sorted by name.</param>
    /// <param name="now">The current time on this node.</param>
    /// <param name="warnBefore">How long before its expiry a certificate is highlighted.</param>
    public static Output Of(ImmutableArray<NodeAnswer<CertificatesAnswer>> answers, DateTimeOffset now, TimeSpan warnBefore)
    {
        var nodes = answers.Where(one => one.Value is not null).Select(one => (Name: one.Node, one.Value!.Terms)).ToArray();
        var ending = nodes.Sum(node => ExpiryPolicy.Ending(node.Terms, now, warnBefore).Length);
        var shown = nodes.SelectMany(node => node.Terms.Where(term => term.Use != CertificateUse.Authority).Select(term => (node.Name, Term: term))).ToArray();
        var authorities = nodes.SelectMany(node => node.Terms.Where(term => term.Use == CertificateUse.Authority).Select(term => (node.Name, Term: term)))
            .GroupBy(one => one.Term)
            .OrderByDescending(group => group.Key.Until)
            .ToArray();
        var plain = nodes.Where(node => !node.Terms.Any(term => term.Use == CertificateUse.Node)).Select(node => node.Name).ToArray();
        return new(
            JsonSerializer.SerializeToNode(Document(answers, now), StateJson.RelaxedEscaping.CertificatesDocument),
            [
                Output.LineOf(Summary(nodes.Sum(node => node.Terms.Length), ending, FormattableString.Invariant($"{warnBefore.TotalDays:0.#} days"))),
                .. Table(["NODE", "USE", "FOR"], shown.Select(one => (ImmutableArray<OutputSpan>)
                    [new(one.Name, Tone.Strong), one.Term.Use, one.Term.Name, .. End(one.Term, now, warnBefore)])),
                .. Table(["AUTHORITY", "TRUSTED BY"], authorities.Select(group => (ImmutableArray<OutputSpan>)
                    [new(group.Key.Name, Tone.Strong), Trusting([.. group.Select(one => one.Name)], nodes.Length), .. End(group.Key, now, warnBefore)])),
                .. Plain(plain),
                .. Clocks(answers),
                .. UnansweredNodes.Lines(answers),
            ]);
    }

    private static OutputSpan Summary(int all, int ending, string within) => (all, ending) switch
    {
        (0, _) => new("No node that answered has a certificate.", Tone.Doubtful),
        (_, 0) => new($"No certificate expires within {within}.", Tone.Good),
        (_, 1) => new($"1 certificate expires within {within}, or has expired.", Tone.Bad),
        _ => new($"{ending} certificates expire within {within}, or have expired.", Tone.Bad),
    };

    private static IEnumerable<OutputPart> Table(IEnumerable<string> headings, IEnumerable<ImmutableArray<OutputSpan>> rows) => rows.Any()
        ? [Output.LineOf(), .. Output.Table([.. headings.Select(heading => new OutputColumn(heading)), new("UNTIL"), new("DAYS LEFT", true)], rows)]
        : [];

    private static IEnumerable<OutputPart> Plain(string[] nodes) => nodes.Length == 0
        ? []
        :
        [
            Output.LineOf(),
            .. LabelledText.Paragraph(
                $"These nodes do not use TLS between nodes: {string.Join(", ", nodes)}. "
                + "Anyone who can reach their cluster ports can join the cluster.", Tone.Doubtful),
        ];

    /// <summary>Reports clocks that differ: a node with a wrong clock refuses valid certificates.</summary>
    private static IEnumerable<OutputPart> Clocks(ImmutableArray<NodeAnswer<CertificatesAnswer>> answers)
    {
        var clocks = answers.Where(one => one.Value?.Now is not null).Select(one => (one.Node, Now: one.Value!.Now!.Value)).ToArray();
        var median = clocks.Select(clock => clock.Now).Order().ElementAtOrDefault(clocks.Length / 2);
        return clocks.Where(clock => (clock.Now - median).Duration() > ClockTolerance).SelectMany(clock =>
            LabelledText.Paragraph(
                $"The clock of {clock.Node} is {Difference(clock.Now, median)} {(clock.Now < median ? "behind" : "ahead of")} the other "
                + "nodes' clocks, so the node may refuse valid certificates. Correct its clock.",
                Tone.Bad).Prepend(Output.LineOf()));
    }

    private static string Difference(DateTimeOffset one, DateTimeOffset other) =>
        Quantity.Show(TimeSpan.FromSeconds(Math.Round((one - other).Duration().TotalSeconds)));

    private static OutputSpan Trusting(string[] names, int all) => names.Length == all ? new($"all {all}") : new(string.Join(", ", names), Tone.Doubtful);

    private static OutputSpan[] End(CertificateExpiry term, DateTimeOffset now, TimeSpan warnBefore)
    {
        var left = term.Until - now;
        var tone = left < TimeSpan.Zero ? Tone.Bad : left < warnBefore ? Tone.Doubtful : Tone.Good;
        return
        [
            new(term.Until.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)),
            left < TimeSpan.Zero ? new("ended", tone) : new(DaysOf(left).ToString(CultureInfo.InvariantCulture), tone),
        ];
    }

    private static int DaysOf(TimeSpan left) => (int)Math.Floor(left.TotalDays);

    private static CertificatesDocument Document(ImmutableArray<NodeAnswer<CertificatesAnswer>> answers, DateTimeOffset now) => new(
        [
            .. answers.Where(one => one.Value is not null).Select(one => new NodeCertificatesDocument(
                one.Node,
                one.Value!.Now is { } clock ? UtcText.Iso(clock) : null,
                [.. one.Value!.Terms.Select(term => new CertificateDocument(term.Use, term.Name, UtcText.Iso(term.Until), DaysOf(term.Until - now)))])),
        ],
        UnansweredNodes.Documents(answers));
}
