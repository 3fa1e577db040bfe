namespace Mesh.TypedServices;

/// <summary>Decides what methods that only read see of a key while a commit of it is under way. Pure.</summary>
internal static class ReadRules
{
    /// <summary>A read waits this long for a commit, and then reads from the store.</summary>
    public static readonly TimeSpan LongCommit = TimeSpan.FromSeconds(1);

    /// <summary>Whether they may see the state from before the commit.</summary>
    /// <remarks>
    /// A message may reach its receiver before the sender's commit is acknowledged here: a client that reads both keys would see one thing
    /// twice. And a caller that timed out reads to find out whether its change was committed.
    /// </remarks>
    /// <param name="mayBeSeen">
    /// See <see cref="Storage.KeyCommit.MayBeSeen"/>: a commit that waits for an unreachable store has changed nothing.
    /// </param>
    /// <param name="sendsMessages">Whether it sends messages.</param>
    /// <param name="lasts">For how long it has been under way.</param>
    public static bool MaySeeStateBefore(bool mayBeSeen, bool sendsMessages, TimeSpan lasts) =>
        !mayBeSeen || (!sendsMessages && lasts < LongCommit);
}
