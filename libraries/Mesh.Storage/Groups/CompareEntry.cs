namespace Mesh.Storage.Groups;

/// <summary>A key whose claim and version are to be compared with its row.</summary>
internal sealed class CompareEntry(KeyVersion expected, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(expected.Key, 0, cancellationToken)
{
    private readonly TaskCompletionSource<bool> _result = new(resumption);
    private readonly KeyVersion _expected = expected;

    /// <summary>Whether the row has the claim and the version.</summary>
    public Task<bool> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Compares the keys of a group in one statement.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group)
    {
        var entries = group.Cast<CompareEntry>().ToList();
        var matches = await database.CompareAsync(entries.ConvertAll(entry => entry._expected)).ConfigureAwait(false);
        for (var index = 0; index < entries.Count; index++)
        {
            entries[index]._result.TrySetResult(matches[index]);
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to check {Key} against the store: {why}."));

    /// <inheritdoc/>
    public override void Refuse(string why) => Abandon(why);

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
