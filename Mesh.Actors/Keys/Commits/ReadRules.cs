namespace Mesh.Keys;

/// <summary>Decides which state a read-only method may see, and where that state comes from. Pure.</summary>
internal static class ReadRules
{
    /// <summary>A read waits this long for a commit, and then reads from the store.</summary>
    public static readonly TimeSpan LongCommit = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LongestFirstWait = TimeSpan.FromSeconds(1);

    /// <summary>Returns how long a read waits for the store if it has another source: stale state, or the key's owner.</summary>
    public static TimeSpan GetFirstWait(TimeSpan timeLeft) => timeLeft / 2 < LongestFirstWait ? timeLeft / 2 : LongestFirstWait;

    public static ReadSource ChooseSource(in ReadFacts facts) => facts switch
    {
        { IsHeldElsewhere: true, IsValidKey: true } => ReadSource.RowWithoutClaim,
        { IsStoreSlow: true } => ReadSource.SharedStatements,
        { IsCommitting: true } => ReadSource.AfterCommit,

        // With a claim, a client that polls one cluster could fail all slow methods of the key in the other cluster.
        { MayBelongToOtherCluster: true, IsValidKey: true } => ReadSource.RowWithoutClaim,
        _ => ReadSource.Owner,
    };

    /// <summary>Returns whether a read may see the state from before the commit.</summary>
    /// <remarks>
    /// A message may reach its receiver before the sender's commit is acknowledged here. A client that reads both keys would then see a
    /// transferred amount twice. Also, a caller that has timed out reads the key to learn whether its change was committed.
    /// </remarks>
    /// <param name="mayBeSeen">
    /// See <see cref="Storage.KeyCommit.MayBeSeen"/>: a commit that waits for an unreachable store has changed nothing.
    /// </param>
    /// <param name="sendsMessages">Whether the commit sends messages, or has rows of the application that others can read.</param>
    /// <param name="elapsed">How long the commit has been in progress.</param>
    public static bool MaySeeStateBefore(bool mayBeSeen, bool sendsMessages, TimeSpan elapsed) =>
        !mayBeSeen || (!sendsMessages && elapsed < LongCommit);
}
