namespace Mesh.Storage;

/// <summary>Reads mailboxes in the round trip of a claim or a commit. Only a remote database gains from that.</summary>
/// <remarks>
/// The take is a second transaction, which runs after the first has committed. It follows <see cref="IStateDatabase.TakeAsync"/>, but
/// skips a key that has another claim, or whose wake time has come. The key would not start such messages, so they must stay unmarked.
/// A failure of the take is reported as <see cref="DatabaseFault.InDoubt"/>.
/// </remarks>
internal interface IPipelinedTakes
{
    /// <summary>Runs <see cref="IStateDatabase.ClaimAsync"/>, and then the takes.</summary>
    Task<(IReadOnlyList<StoredState> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> ClaimAndTakeAsync(
        IReadOnlyList<KeyClaim> keys, IReadOnlyList<MailboxTake> takes, DateTimeOffset now);

    /// <summary>Runs <see cref="IStateDatabase.CommitAsync"/>, and then the takes.</summary>
    Task<(IReadOnlyList<bool> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> CommitAndTakeAsync(
        IReadOnlyList<KeyCommit> commits, IReadOnlyList<MailboxTake> takes, DateTimeOffset now);
}
