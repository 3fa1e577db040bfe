namespace Mesh.Storage.Groups;

/// <summary>A commit that waits for its transaction.</summary>
internal sealed class CommitEntry(KeyCommit commit, TaskCreationOptions resumption, CancellationToken giveUp)
    : GroupEntry(commit.Before.Key, commit.Bytes, giveUp)
{
    private readonly TaskCompletionSource<CommitResult> _result = new(resumption);
    private bool _wasAttempted;

    /// <summary>What the caller waits for.</summary>
    public Task<CommitResult> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Whether an earlier try may have taken place.</summary>
    private bool IsInDoubt { get; set; }

    /// <summary>Stores a group in one transaction.</summary>
    /// <remarks>
    /// If the connection is lost, the same commit is tried again: claim and version let only one of the two take place. Which one it was
    /// does not matter, but if the second did not, the row says whether the first one did, once that is as safe as any commit.
    /// </remarks>
    /// <param name="database">The database.</param>
    /// <param name="group">The group.</param>
    /// <param name="together">See <see cref="StoreOptions.Together"/>.</param>
    /// <param name="clock">Decides which messages are due.</param>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group, Action<Action> together, TimeProvider clock)
    {
        var entries = group.Cast<CommitEntry>().ToList();
        IReadOnlyList<bool> stored;
        entries.ForEach(entry => entry.Commit.MayBeSeen = true);
        var commits = entries.ConvertAll(entry => entry.Commit);
        var takes = new GroupTakes();
        if (database.PipelinedTakes is not null)
        {
            entries.ForEach(entry => entry.ReserveTakes(takes));
        }

        try
        {
            var attempt = takes.IsEmpty
                ? database.CommitAsync(commits)
                : takes.RunAsync(all => database.PipelinedTakes!.CommitAndTakeAsync(commits, all, clock.GetUtcNow()));
            stored = await attempt.ConfigureAwait(false);
        }
        catch (DatabaseException failure)
        {
            entries.ForEach(entry => entry.Commit.MayBeSeen = entry.IsInDoubt |= failure.Fault == DatabaseFault.InDoubt);
            throw;
        }

        // Complete the decided entries first: resolving the others may fail.
        together(() =>
        {
            for (var index = 0; index < entries.Count; index++)
            {
                if (stored[index])
                {
                    entries[index]._result.TrySetResult(new(CommitOutcome.Committed) { WokenKeys = takes.WokenKeys });
                }
                else if (!entries[index].IsInDoubt)
                {
                    entries[index].End(CommitOutcome.ClaimLost);
                }
            }
        });

        foreach (var entry in entries.Where(entry => !entry.IsDone))
        {
            entry.End(Settle(entry.Commit.Before, await database.ReadConfirmedAsync(entry.Key).ConfigureAwait(false)));
        }
    }

    /// <summary>
    /// Decides by a key's row whether a commit was stored whose connection was lost. Call it when that commit can no longer be stored.
    /// </summary>
    /// <param name="before">The key before the commit.</param>
    /// <param name="row">The key's row.</param>
    internal static CommitOutcome Settle(KeyVersion before, StoredRow? row) =>
        row is null || row.Claim != before.Claim ? CommitOutcome.InDoubt // the next owner's claim came after the commit, or before it
        : row.Stored.Version == before.Version + 1 ? CommitOutcome.Committed
        : CommitOutcome.ClaimLost;

    /// <inheritdoc/>
    public override void Abandon(string why) => End(IsInDoubt ? CommitOutcome.InDoubt : CommitOutcome.Unavailable, why);

    /// <inheritdoc/>
    public override void Leave(string why) => End(CommitOutcome.InDoubt, why);

    /// <inheritdoc/>
    public override void Refuse(string why) => End(IsInDoubt ? CommitOutcome.InDoubt : CommitOutcome.Refused, why);

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);

    private KeyCommit Commit { get; } = commit;

    /// <summary>Only the first attempt has takes, so that a take that keeps failing cannot fail the commit.</summary>
    private void ReserveTakes(GroupTakes takes)
    {
        if (_wasAttempted)
        {
            return;
        }

        _wasAttempted = true;
        if (takes.HasRoom)
        {
            takes.Add(Commit.NextBatch?.Invoke(Commit.Before.Claim));
        }

        for (var index = 0; index < Commit.Sent.Count && takes.HasRoom; index++)
        {
            if (Commit.Sent[index] is { Kind: WorkKind.Message, State: WorkState.Queued } message)
            {
                takes.Add(Commit.ReserveReceiver?.Invoke(message.To));
            }
        }
    }

    private void End(CommitOutcome outcome, string? why = null) =>
        _result.TrySetResult(new CommitResult(outcome, why is null ? null : $"Failed to store {Key}: {why}."));
}
