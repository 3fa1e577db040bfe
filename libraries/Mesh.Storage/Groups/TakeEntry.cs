namespace Mesh.Storage.Groups;

/// <summary>A mailbox that is to be read.</summary>
internal sealed class TakeEntry(DurableKey mailbox, int limit, TaskCreationOptions resumption, CancellationToken giveUp)
    : GroupEntry(mailbox, 0, giveUp)
{
    private readonly TaskCompletionSource<IReadOnlyList<StoredMessage>> _result = new(resumption);
    private readonly int _limit = limit;

    /// <summary>What the caller waits for.</summary>
    public Task<IReadOnlyList<StoredMessage>> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Reads the mailboxes of a group in one transaction.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group, TimeProvider clock)
    {
        var entries = group.Cast<TakeEntry>().ToList();
        var limits = entries.ConvertAll(entry => entry._limit);
        var messages = await database.TakeAsync(entries.ConvertAll(entry => entry.Key), clock.GetUtcNow(), limits).ConfigureAwait(false);
        for (var index = 0; index < entries.Count; index++)
        {
            entries[index]._result.TrySetResult(messages[index]);
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to read the messages of {Key}: {why}."));

    /// <inheritdoc/>
    public override void Refuse(string why) => Fail(new StoreRefusedException($"Failed to read the messages of {Key}: {why}."));

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
