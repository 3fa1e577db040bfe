using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// This node's part in the leases of its cluster: its own lease, its grants as a voter, and
/// the nodes that can't hold a lease any more.
/// </summary>
internal sealed class NodeLeases
{
    private readonly TimeProvider _clock;

    /// <param name="node">The node, and its voters.</param>
    /// <param name="options">How long leases last.</param>
    /// <param name="clock">The node's clock.</param>
    /// <param name="formsAlone">Whether the node forms a cluster at once, if it is its own only voter.</param>
    /// <param name="isGuarded">False only in tests: the lease is then always held.</param>
    /// <param name="trustsClock">True only in tests: the node's clock alone then decides whether it may answer from memory.</param>
    public NodeLeases(
        NodeOptions node, LeaseOptions options, TimeProvider clock, bool formsAlone = false, bool isGuarded = true,
        bool trustsClock = false)
    {
        TrustsClock = trustsClock;
        IsReplica = node.IsReplica;
        _clock = clock;
        Options = options;
        Voters = Quorum.Of(node);
        Own = new Lease(Voters, options, isGuarded);
        Grants = new LeaseGrantor(options, clock.Monotonic(), hasNoPast: formsAlone && Voters.Count == 1 && Voters.Self != Quorum.None);
        Grants.UseList(Voters.List.Number, Voters.Self != Quorum.None);
        Confirmations = new ReadConfirmations(Own, Voters, clock, options.ConfirmReads && !trustsClock);
        Fences = new FenceTable(Voters);
        Silences = new SilenceTable(Voters, Grants);
    }

    public LeaseOptions Options { get; }

    /// <inheritdoc cref="NodeOptions.IsReplica"/>
    public bool IsReplica { get; }

    /// <summary>The nodes whose majority decides.</summary>
    public Quorum Voters { get; }

    /// <summary>This node's own lease.</summary>
    public Lease Own { get; }

    /// <summary>Asks the voters whether this node may answer from memory.</summary>
    public ReadConfirmations Confirmations { get; }

    /// <summary>Whether voters' reports of this node's silence are ignored; only in tests.</summary>
    public bool TrustsClock { get; }

    /// <summary>Grants leases to members while this node is a voter, and remembers fences in any case.</summary>
    public LeaseGrantor Grants { get; }

    /// <summary>The same; null unless this node is a voter.</summary>
    public LeaseGrantor? Grantor => Voters.Self == Quorum.None ? null : Grants;

    /// <summary>The incarnations that a majority of voters has fenced.</summary>
    public FenceTable Fences { get; }

    /// <summary>The time since each voter's last grant to silent nodes.</summary>
    public SilenceTable Silences { get; }

    /// <summary>The incarnations that the cluster has removed.</summary>
    public RemovedNodes Removed { get; } = new();

    /// <summary>Replaces the voters. One caller at a time.</summary>
    /// <param name="list">The new list.</param>
    /// <param name="fenced">The other incarnations fenced by the node that supplied the list.</param>
    /// <param name="isFenced">Whether that node has fenced this one, too.</param>
    public void Adopt(VoterList list, ImmutableArray<NodeIdentity> fenced, bool isFenced)
    {
        var now = _clock.Monotonic();
        foreach (var node in fenced)
        {
            Grants.Fence(node, now);
        }

        Fences.Decide();
        Grants.UseList(list.Number, list.Addresses.Contains(Voters.Own));
        Voters.Use(list, _clock.Monotonic);
        Own.ApplyVoters(_clock.Monotonic(), isFenced);
        Voters.Announce();
    }

    /// <summary>
    /// Whether a voter's fences count for this node. Not if its next list may be two ahead: see
    /// <c>docs/internals/decisions/0027-voters-that-change.md</c>.
    /// </summary>
    public bool CountsFencesOf(NodeState voter) => !(voter.Voters?.Accepted > Voters.List.Number + 1);
}
