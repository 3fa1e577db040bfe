namespace Mesh.Storage.Groups;

/// <summary>A mailbox that is to be read.</summary>
internal sealed class TakeEntry(MailboxRead read, TaskCreationOptions completionOptions, CancellationToken cancellationToken)
    : GroupEntry(read.Key, 0, cancellationToken)
{
    private readonly TaskCompletionSource<IReadOnlyList<StoredMessage>> _result = new(completionOptions);
    private readonly MailboxRead _read = read;

    /// <summary>What the caller waits for.</summary>
    public Task<IReadOnlyList<StoredMessage>> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Reads the mailboxes of a group in one transaction.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group, TimeProvider clock)
    {
        var entries = group.Cast<TakeEntry>().ToList();
        var messages = await database.TakeAsync(entries.ConvertAll(entry => entry._read), clock.GetUtcNow()).ConfigureAwait(false);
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
