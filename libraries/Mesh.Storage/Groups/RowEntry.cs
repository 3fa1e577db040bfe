namespace Mesh.Storage.Groups;

/// <summary>A key whose row is to be read without a claim. The readers of one key in a group share the row.</summary>
internal sealed class RowEntry(DurableKey key, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(key, 0, cancellationToken)
{
    private readonly TaskCompletionSource<RowRead> _result = new(resumption);

    public Task<RowRead> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <inheritdoc/>
    public override bool MayRepeatKey => true;

    /// <summary>Reads the rows of a group in one statement.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group)
    {
        // A group is sorted, so the readers of one key are neighbors.
        var keys = new List<DurableKey>(group.Count);
        foreach (var entry in group)
        {
            if (keys.Count == 0 || keys[^1] != entry.Key)
            {
                keys.Add(entry.Key);
            }
        }

        var rows = await database.ReadRowsAsync(keys).ConfigureAwait(false);
        var row = 0;
        foreach (var entry in group)
        {
            row += entry.Key == keys[row] ? 0 : 1;
            ((RowEntry)entry)._result.TrySetResult(rows[row]);
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to read {Key} from the store: {why}."));

    /// <inheritdoc/>
    public override void Refuse(string why) => Abandon(why);

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
