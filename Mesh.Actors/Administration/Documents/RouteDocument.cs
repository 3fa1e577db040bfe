using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Routing;

namespace Mesh.Administration;

/// <summary><c>GET /v1/routes/{service}/{key}</c>: where the node asked would send a request now, and why.</summary>
/// <param name="Node">The node asked; others may judge their peers differently.</param>
/// <param name="Service">The service.</param>
/// <param name="Key">The key, decoded.</param>
/// <param name="Position">Position of the key on the ring, 16 hex digits.</param>
/// <param name="RingDigest">Digest of the ring, 16 hex digits.</param>
/// <param name="RingVersion">Version of that node's ring; not comparable between nodes.</param>
/// <param name="Policy">The load balancing policy.</param>
/// <param name="Affinity">Whether requests may leave a suspect owner at once: <c>preferred</c> or <c>strict</c>.</param>
/// <param name="Owner">Owner of the key on the ring.</param>
/// <param name="Chosen">The node that the request would be sent to.</param>
/// <param name="Rule">The rule that chose this node.</param>
/// <param name="Next">Where it would go if that node failed; null when there is no other.</param>
/// <param name="Then">Where it would go after further failures; the first few nodes.</param>
/// <param name="PreferenceList">The owner, then its successors.</param>
/// <param name="Digests">Digest of each member's ring, the node asked first; members without a recent report are missing.</param>
internal sealed record RouteDocument(
    string Node,
    string Service,
    string? Key,
    string Position,
    string RingDigest,
    long RingVersion,
    string Policy,
    string Affinity,
    string Owner,
    string Chosen,
    string Rule,
    string? Next,
    ImmutableArray<string> Then,
    ImmutableArray<CandidateDocument> PreferenceList,
    ImmutableArray<RingDigestDocument> Digests)
{
    /// <summary>Whether the node asked answers read-only calls from the key's row; absent if that setting does not apply.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reads { get; init; }

    internal static RouteDocument Of(IMeshState state, RouteExplanation route) => new(
        state.NodeName,
        route.Service,
        route.Key,
        RingDocument.Hex(route.Position),
        RingDocument.Hex(route.RingDigest),
        route.RingVersion,
        route.Policy,
        route.Affinity,
        route.Owner,
        route.Chosen,
        route.Rule,
        route.Next,
        route.Then,
        [.. route.PreferenceList.Select(CandidateDocument.Of)],
        RingDocument.DigestsOf(state, route.Service))
    {
        Reads = route.Reads,
    };
}

/// <summary>One node of a preference list.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Weight">Its weight on the ring.</param>
/// <param name="Share">Fraction of the ring that it owns, 0 to 1.</param>
/// <param name="Opinion">How the node asked judges it.</param>
/// <param name="Ejected">Whether routes exclude it because it keeps failing.</param>
/// <param name="Draining">Whether it takes no new work because it is leaving.</param>
/// <param name="KeyShare">Fraction of its keys that it receives; below 1 during its slow start.</param>
internal sealed record CandidateDocument(
    string Name, int Weight, double Share, OpinionDocument Opinion, bool Ejected, bool Draining, double KeyShare)
{
    internal static CandidateDocument Of(RouteCandidate candidate) => new(
        candidate.Node,
        candidate.Weight,
        candidate.Share,
        OpinionDocument.Of(candidate.Suspicion, candidate.InFlight, candidate.RoundTrip),
        candidate.Ejected,
        candidate.Draining,
        candidate.KeyShare);
}
