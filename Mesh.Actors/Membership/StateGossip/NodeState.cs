using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>
/// The state that a node publishes about itself. In a full mesh, all peers receive it: on change, on each new connection and each
/// second. In a larger cluster, the node's neighbours receive it and relay it.
/// </summary>
/// <param name="Draining">Whether the node takes no new work.</param>
/// <param name="Doubt">The factor by which it raises its own thresholds because it is starved; 1 to 8.</param>
/// <param name="Fences">If the node is a voter, the incarnations that it will never grant a lease again.</param>
internal sealed record NodeState(bool Draining, int Doubt, ImmutableArray<Fence> Fences)
{
    /// <summary>
    /// The most fences that a voter keeps. If there are more, or more than fit into an entry, the first are published.
    /// </summary>
    public const int MaxFences = 1_024;

    /// <summary>The voters that the node uses; null while they are the configured seeds and no change is proposed.</summary>
    public VoterReport? Voters { get; init; }

    /// <summary>The state of a healthy node that takes work.</summary>
    public static NodeState Well { get; } = new(false, 1, []);

    /// <summary>
    /// Whether this state has a change that all nodes must receive. The remaining time of leases is known already. Doubt changes
    /// often, and mostly under load, so only direct peers receive it.
    /// </summary>
    public bool MustRelayAfter(NodeState other) =>
        Draining != other.Draining
        || Voters != other.Voters
        || !Fences.Select(fence => fence.Node).SequenceEqual(other.Fences.Select(fence => fence.Node));

    /// <summary>Returns the state as a node relays it after having it for some time: leases are closer to their expiry.</summary>
    public NodeState Aged(TimeSpan by) => Fences.IsEmpty
        ? this
        : this with { Fences = [.. Fences.Select(fence => fence with { LapsesIn = fence.LapsesIn - by })] };
}
