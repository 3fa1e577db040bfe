namespace Mesh.Storage.Groups;

/// <summary>An empty key whose row is to be deleted. A failure only leaves the row to the cleanup of empty keys.</summary>
internal sealed class ReleaseEntry(KeyVersion version, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(version.Key, 0, cancellationToken)
{
    private readonly TaskCompletionSource<bool> _result = new(resumption);
    private readonly KeyVersion _version = version;

    /// <summary>Whether the database has run the deletion.</summary>
    public Task<bool> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Deletes the rows of a group in one transaction.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group)
    {
        var entries = group.Cast<ReleaseEntry>().ToList();
        await database.ReleaseAsync(entries.ConvertAll(entry => entry._version)).ConfigureAwait(false);
        entries.ForEach(entry => entry._result.TrySetResult(true));
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => _result.TrySetResult(false);

    /// <inheritdoc/>
    public override void Refuse(string why) => Abandon(why);

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
