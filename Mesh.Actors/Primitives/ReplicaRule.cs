namespace Mesh.Primitives;

/// <summary>
/// The rules of replica mode that a test can switch off, to check that its scenario then fails. See
/// <c>docs/internals/decisions/0034-replica-mode.md</c>.
/// </summary>
[Flags]
internal enum ReplicaRule
{
    /// <summary>No rule.</summary>
    None = 0,

    /// <summary>A reply that no commit confirms is sent only after the key was compared with its row.</summary>
    CompareWithStore = 1 << 0,

    /// <summary>A request uses only a comparison that was sent after the request had arrived.</summary>
    CompareAfterArrival = 1 << 1,

    /// <summary>A comparison counts only while the store has recently accepted a write.</summary>
    RequireWritableStore = 1 << 2,

    /// <summary>A node refuses to start with a strict service whose state is not stored.</summary>
    RefuseStrictInMemory = 1 << 3,

    /// <summary>A node stands in for the owner of a key when its own link finds the owner absent, and not earlier.</summary>
    StandInWhenAbsent = 1 << 4,

    /// <summary>A read takes no claim while another cluster uses the store.</summary>
    ReadWithoutClaim = 1 << 5,

    /// <summary>Only the largest cluster runs messages and reminders.</summary>
    OneClusterRunsMail = 1 << 6,

    /// <summary>The ages of rows count only after the table has been readable for a while.</summary>
    WaitUntilSettled = 1 << 7,

    /// <summary>A node accepts only the certificates and the bootstrap messages of nodes that have a row.</summary>
    TrustOnlyListedNodes = 1 << 8,

    /// <summary>A node forms no cluster while an older node or a cluster may still answer.</summary>
    WaitForNodesAhead = 1 << 9,

    /// <summary>A member admits nodes only while the cluster can make them full members.</summary>
    AdmitOnlyWhenStable = 1 << 10,

    /// <summary>After a network partition, only the largest side keeps running.</summary>
    KeepLargestSide = 1 << 11,

    /// <summary>A node outside the largest cluster restarts when that cluster would admit it.</summary>
    MergeClusters = 1 << 12,

    /// <summary>A node forms no cluster while nodes of Mesh 1.2.2 or earlier use the store.</summary>
    WaitForUnlistedNodes = 1 << 13,

    /// <summary>The cluster waits longer before it removes unreachable members that are still running.</summary>
    WaitForRunningMembers = 1 << 14,

    /// <summary>A node forms no cluster before the younger nodes in its first listing have answered.</summary>
    AskSimultaneousNodes = 1 << 15,
}
