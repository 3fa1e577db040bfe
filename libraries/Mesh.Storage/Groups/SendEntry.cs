namespace Mesh.Storage.Groups;

/// <summary>A send through the inbox that waits for its transaction.</summary>
/// <remarks>The entry's key is its first ID and not a receiver, so that sends to one busy receiver can share a transaction.</remarks>
internal sealed class SendEntry(IReadOnlyList<InboxItem> items, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(new("", $"{items[0].Id:N}"), items.Sum(item => item.Messages.Sum(message => message.Bytes)), cancellationToken)
{
    private readonly TaskCompletionSource<SendResult> _result = new(resumption);
    private volatile bool _isInDoubt;

    public Task<SendResult> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Whether the entry has ended because it met a lock while it ran alone. Its caller continues with <see cref="Repeat"/>.</summary>
    public bool IsBlocked { get; private set; }

    private IReadOnlyList<InboxItem> Items => items;

    /// <summary>Stores a group in one transaction. The IDs make it safe to run the group again after a lost connection.</summary>
    public static async Task RunAsync(IInboxTable inbox, IReadOnlyList<GroupEntry> group, TimeProvider clock)
    {
        var entries = group.Cast<SendEntry>().ToList();
        HashSet<Guid> unreported;
        try
        {
            InboxItem[] distinct = [.. entries.SelectMany(entry => entry.Items).DistinctBy(item => (item.Id, item.Methods))];
            if (entries.Count > 1 && distinct.DistinctBy(item => item.Id).Count() < distinct.Length)
            {
                throw InboxMethods.CreateRefusal(); // each entry then runs alone, so that the inbox decides
            }

            unreported = [.. await inbox.SendAsync(distinct, clock.GetUtcNow()).ConfigureAwait(false)];
        }
        catch (DatabaseException failure) when (failure.Fault == DatabaseFault.InDoubt)
        {
            entries.ForEach(entry => entry._isInDoubt = true);
            throw;
        }
        catch (DatabaseException failure) when (failure.IsIdReused && entries is [var refused])
        {
            refused._result.TrySetResult(new(CommitOutcome.Refused, failure.Message) { IsIdReused = true });
            return;
        }
        catch (DatabaseException failure) when (failure.Fault == DatabaseFault.Delayed && entries is [var blocked])
        {
            blocked.IsBlocked = true;
            blocked.Abandon(failure.Message);
            return;
        }

        foreach (var entry in entries)
        {
            InboxItem[] stored = [.. entry.Items.Where(item => unreported.Remove(item.Id))];
            entry._result.TrySetResult(new(CommitOutcome.Committed) { Stored = stored });
        }
    }

    /// <summary>Returns an entry for another attempt, which gets a transaction of its own.</summary>
    public SendEntry Repeat() => new(items, resumption, GiveUp) { GoesAlone = true, _isInDoubt = _isInDoubt };

    /// <inheritdoc/>
    public override void Abandon(string why) => End(_isInDoubt ? CommitOutcome.InDoubt : CommitOutcome.Unavailable, why);

    /// <inheritdoc/>
    public override void Leave(string why) => End(CommitOutcome.InDoubt, why);

    /// <inheritdoc/>
    public override void Refuse(string why) => End(_isInDoubt ? CommitOutcome.InDoubt : CommitOutcome.Refused, why);

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);

    private void End(CommitOutcome outcome, string why) => _result.TrySetResult(new(outcome, why));
}
