using System.Collections.Immutable;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>
/// Which nodes have the same ring as the node asked, which have another, and which have not reported theirs recently.
/// </summary>
/// <param name="Same">Nodes with the same ring, the node asked first.</param>
/// <param name="Others">Nodes with another ring, and its digest.</param>
/// <param name="Silent">Nodes on the ring without a recent report.</param>
internal sealed record RingAgreementText(
    ImmutableArray<string> Same, ImmutableArray<RingDigestDocument> Others, ImmutableArray<string> Silent)
{
    /// <summary>How many agree, of all nodes that are on the ring or have reported one: <c>2 of 3</c>.</summary>
    public string Count => $"{Same.Length} of {Same.Length + Others.Length + Silent.Length}";

    public static RingAgreementText Of(string digest, IEnumerable<string> members, ImmutableArray<RingDigestDocument> digests) => new(
        [.. digests.Where(report => report.Digest == digest).Select(report => report.Node)],
        [.. digests.Where(report => report.Digest != digest)],
        [.. members.Except(digests.Select(report => report.Node), StringComparer.Ordinal)]);

    /// <summary>Formats the agreement as labelled lines.</summary>
    public IEnumerable<OutputPart> Parts() =>
    [
        .. LabelledText.Parts("Agreed by", Same is [] ? "no node" : string.Join(", ", Same)),
        .. Others.SelectMany(report =>
            LabelledText.Parts("", $"{report.Node} uses a different ring: {report.Digest}", Tone.Bad)),
        .. Silent is [] ? [] : LabelledText.Parts("", $"no recent report from {string.Join(", ", Silent)}", Tone.Faint),
    ];
}
