using System.Collections.Immutable;
using Akka.Event;
using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>A message between the <see cref="BootstrapActor"/>s of two nodes. The receiver may not exist yet.</summary>
internal abstract record BootstrapMessage : IDeadLetterSuppression;

/// <summary>Sent by a node that is in no cluster, to find one.</summary>
internal sealed record ClusterQuery(JoiningNode Asker) : BootstrapMessage;

/// <summary>The reply of a member, about its cluster.</summary>
/// <param name="Incarnation">The member's incarnation.</param>
/// <param name="Status">The status of its cluster.</param>
internal sealed record InCluster(int Incarnation, ClusterStatus Status) : BootstrapMessage
{
    /// <summary>The voters, if they differ from the configured seeds.</summary>
    public VoterList? Voters { get; init; }
}

/// <summary>The reply of a node that is in no cluster either, and is not joining one.</summary>
/// <param name="Seeds">Its voters: two nodes must have the same ones to form a cluster together.</param>
/// <param name="Vote">The node that it votes for to form a cluster; null for none.</param>
internal sealed record InNone(ImmutableArray<HostPort> Seeds, HostPort? Vote) : BootstrapMessage
{
    /// <inheritdoc cref="InCluster.Voters"/>
    public VoterList? Voters { get; init; }
}

/// <summary>The reply to a node that is incompatible with the one that it asked.</summary>
/// <param name="ByMember">Whether a member of a cluster refuses, and not just another node without a cluster.</param>
/// <param name="Reasons">All reasons, one sentence each; not empty.</param>
internal sealed record Refused(bool ByMember, ImmutableArray<string> Reasons) : BootstrapMessage;

/// <summary>The reply to a node that must wait until a condition has passed, and then ask again.</summary>
internal sealed record Wait(string Reason) : BootstrapMessage;

/// <summary>Sent by a member, without being asked, to each voter that is not a healthy member of its cluster.</summary>
/// <inheritdoc cref="InCluster"/>
internal sealed record ClusterAnnouncement(int Incarnation, ClusterStatus Status) : BootstrapMessage
{
    /// <inheritdoc cref="InCluster.Voters"/>
    public VoterList? Voters { get; init; }
}

/// <summary>What a node sends about itself in a query.</summary>
/// <param name="MinVersion">The oldest version of the data plane that it supports.</param>
/// <param name="MaxVersion">The newest version that it supports.</param>
/// <param name="SharedSettings">See <see cref="MeshOptions.Shared"/>.</param>
/// <param name="Seeds">Its voters, in the order of its configuration.</param>
/// <param name="Name">Its stable name.</param>
/// <param name="Address">The address of its control plane.</param>
/// <param name="Incarnation">Differs for each start of the node.</param>
internal sealed record JoiningNode(
    ushort MinVersion,
    ushort MaxVersion,
    string SharedSettings,
    ImmutableArray<HostPort> Seeds,
    string Name,
    HostPort Address,
    int Incarnation)
{
    /// <summary>The number of its list of voters, which is 0 until the voters are changed.</summary>
    public long List { get; init; }

    /// <summary>The database that the state of its typed services is in; null if there is none, or it is not known.</summary>
    public DatabaseId? Database { get; init; }

    /// <summary>Its <c>mesh.cluster.name</c>; null if it has none.</summary>
    public string? ClusterName { get; init; }

    /// <summary>See <see cref="ApplicationConflict.Describe"/>; null if the node has seeds.</summary>
    public string? Application { get; init; }

    /// <summary>Its voters, if they differ from the configured seeds.</summary>
    public VoterList? ChangedVoters => List > 0 ? new(List, Seeds) : null;

    /// <summary>Returns whether both nodes support a common version of the data plane.</summary>
    public bool SharesVersionWith(JoiningNode other) => Math.Min(MaxVersion, other.MaxVersion) >= Math.Max(MinVersion, other.MinVersion);

    public override string ToString() => $"{Name} at {Address}";
}

/// <summary>The status of a cluster, as one of its members sees it.</summary>
/// <param name="Id">The cluster's id.</param>
/// <param name="HasQuorum">Whether that member can reach a majority of the voters.</param>
/// <param name="ReachableVoters">How many voters it can reach, including itself.</param>
/// <param name="IsForming">Whether no member is Up yet: a majority voted for the cluster, and may join it.</param>
internal sealed record ClusterStatus(ClusterId Id, bool HasQuorum, int ReachableVoters, bool IsForming = false);
