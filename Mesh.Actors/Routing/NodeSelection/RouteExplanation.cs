using System.Collections.Immutable;
using Mesh.FailureDetection;

namespace Mesh.Routing;

/// <summary>
/// Explains which node a request for a service and key would be sent to, and why. The same cluster state always gives the same choice.
/// </summary>
/// <param name="Service">The requested service.</param>
/// <param name="Key">The requested key, or null for a request without a key.</param>
/// <param name="Position">The key's position on the ring.</param>
/// <param name="RingDigest">The hash that identifies the ring.</param>
/// <param name="RingVersion">The sequence number of the service's ring on this node.</param>
/// <param name="Policy">The routing policy that chose the node.</param>
/// <param name="Affinity">
/// The service's affinity. With <c>preferred</c>, another node serves the key while the owner is suspect. With <c>strict</c>, requests wait
/// for the owner.
/// </param>
/// <param name="Owner">The node that owns the key.</param>
/// <param name="Chosen">The node that the request would be sent to now.</param>
/// <param name="Rule">The reason for the choice, as text.</param>
/// <param name="Next">The node that would receive the request if the chosen node failed, or null if there is no such node.</param>
/// <param name="PreferenceList">The owner and its successors in order, with this node's assessment of each node.</param>
public sealed record RouteExplanation(
    string Service,
    string? Key,
    ulong Position,
    ulong RingDigest,
    long RingVersion,
    string Policy,
    string Affinity,
    string Owner,
    string Chosen,
    string Rule,
    string? Next,
    ImmutableArray<RouteCandidate> PreferenceList)
{
    /// <summary>The first few nodes that would receive the request, in order, if <see cref="Next"/> also failed.</summary>
    public ImmutableArray<string> Then { get; init; } = [];

    /// <summary>
    /// Whether this node answers read-only calls from the key's row, or why it does not, as text. The value is null if this node owns the
    /// key, or if <see cref="Configuration.RowReads"/> does not apply to the service.
    /// </summary>
    public string? Reads { get; init; }

    /// <summary>Why the request would get no answer now, as a sentence; null if nothing is known to prevent an answer.</summary>
    internal string? Obstacle { get; init; }
}

/// <summary>One node on a preference list.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Weight">The node's weight on the ring.</param>
/// <param name="Share">The fraction of the ring that the node owns, from 0 to 1.</param>
/// <param name="Suspicion">The local node's assessment of the node's health.</param>
/// <param name="InFlight">The number of requests from the local node that are waiting for the node's reply.</param>
/// <param name="RoundTrip">
/// The smoothed round-trip time to the node. The value is null for the local node, and before the first ping response.
/// </param>
public sealed record RouteCandidate(
    string Node,
    int Weight,
    double Share,
    Suspicion Suspicion,
    int InFlight,
    TimeSpan? RoundTrip)
{
    /// <summary>Whether routing avoids the node because the node keeps failing requests.</summary>
    public bool Ejected { get; init; }

    /// <summary>Whether the node is leaving the cluster and accepts no new work.</summary>
    public bool Draining { get; init; }

    /// <summary>The fraction of its keys that the node receives. The value is below 1 during slow start.</summary>
    public double KeyShare { get; init; } = 1;
}
