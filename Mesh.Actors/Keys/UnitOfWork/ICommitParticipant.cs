using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Takes part in the commit of a stored key. A <see cref="WorkPart"/> adds it with <see cref="KeyState.Enlist"/>.</summary>
internal interface ICommitParticipant
{
    /// <summary>The messages that the participant stores itself. The commit checks their mailboxes, and notifies their receivers.</summary>
    IReadOnlyList<OutgoingMessage> Messages => [];

    /// <summary>Returns the commit to store. If this method throws, nothing is sent to the store, and the commit counts as refused.</summary>
    ValueTask<KeyCommit> JoinAsync(KeyCommit commit, CancellationToken cancellationToken);

    /// <summary>Called exactly once, before the caller gets its reply and before the key's next turn. Must not throw.</summary>
    /// <param name="outcome">The outcome of the commit; null if the working copy was discarded without a commit.</param>
    ValueTask CompleteAsync(CommitOutcome? outcome);
}
