namespace Mesh.Persistence;

/// <summary>Decides which state a read-only method may see while its key's commit is in progress. Pure.</summary>
internal static class ReadRules
{
    /// <summary>A read waits this long for a commit, and then reads from the store.</summary>
    public static readonly TimeSpan LongCommit = TimeSpan.FromSeconds(1);

    /// <summary>A read that may be stale during an outage waits this long for the store.</summary>
    public static readonly TimeSpan Outage = TimeSpan.FromSeconds(1);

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
