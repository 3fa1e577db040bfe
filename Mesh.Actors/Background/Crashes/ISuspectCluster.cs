namespace Mesh.Background;

/// <summary>The nodes that a suspect could crash, as <see cref="SuspectPace"/> needs them. Thread-safe.</summary>
internal interface ISuspectCluster
{
    /// <summary>The sorted names of the reachable members that run stored work, including this node.</summary>
    IReadOnlyList<string> Nodes { get; }

    /// <summary>Whether such a node has failed, and is still a member. A node that shuts down has not failed.</summary>
    bool HasFailedNode { get; }

    /// <summary>The number of such nodes that the node table lists from before this node's start; null without a listing.</summary>
    int? CountEarlierNodes();

    /// <summary>Returns the status of another node; null if it has not answered.</summary>
    Task<PaceStatus?> AskAsync(string peer);
}

/// <summary>What a node tells another node that wants to run suspects. Nodes of neighboring versions exchange it.</summary>
/// <param name="IsReady">Whether the node accepts requests.</param>
/// <param name="ClaimsTurn">Whether the node runs suspects, or is asking whether it may.</param>
/// <param name="MissingForMilliseconds">See <see cref="ClusterSize.GetMissingFor"/>. A node that has just started has seen no loss.</param>
/// <param name="ExpectedNodes">See <see cref="ClusterSize.Expected"/>.</param>
internal sealed record PaceStatus(bool IsReady, bool ClaimsTurn, int? MissingForMilliseconds, int ExpectedNodes);
