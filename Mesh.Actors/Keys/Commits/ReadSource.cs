namespace Mesh.Keys;

/// <summary>How a key's owner gets the state for a read that the lease does not answer.</summary>
internal enum ReadSource
{
    /// <summary>The owner compares its state with the row, or loads the key. A key's first read takes no claim.</summary>
    Owner,

    /// <summary>The owner reads the row, because a claim would discard the work of another node.</summary>
    RowWithoutClaim,

    /// <summary>The store is slow, so the owner uses only statements that many keys share.</summary>
    SharedStatements,

    /// <summary>The owner waits briefly for the commit in progress.</summary>
    AfterCommit,
}

/// <summary>What decides a read's <see cref="ReadSource"/>.</summary>
/// <param name="IsValidKey">Whether the store accepts the key.</param>
/// <param name="IsHeldElsewhere">Whether another replica may still run work of the key.</param>
/// <param name="IsStoreSlow">Whether the store is slow, and a comparison would be proof enough.</param>
/// <param name="IsCommitting">Whether a commit is in progress.</param>
/// <param name="MayBelongToOtherCluster">Whether another cluster may be changing the key, and no commit of this node is in doubt.</param>
internal readonly record struct ReadFacts(bool IsValidKey, bool IsHeldElsewhere, bool IsStoreSlow, bool IsCommitting, bool MayBelongToOtherCluster);
