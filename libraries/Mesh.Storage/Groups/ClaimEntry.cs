namespace Mesh.Storage.Groups;

/// <summary>A key that is to be claimed and loaded.</summary>
internal sealed class ClaimEntry(DurableKey key, long claim, TaskCreationOptions resumption, CancellationToken giveUp)
    : GroupEntry(key, 0, giveUp)
{
    private readonly TaskCompletionSource<ClaimedKey> _result = new(resumption);

    /// <summary>What the caller waits for.</summary>
    public Task<ClaimedKey> Result => _result.Task;

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Claims a group in one transaction. To claim a key twice does no harm, so a lost connection leaves no doubt.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group)
    {
        var entries = group.Cast<ClaimEntry>().ToList();
        var stored = await database.ClaimAsync(entries.ConvertAll(entry => entry.Claim)).ConfigureAwait(false);
        for (var index = 0; index < entries.Count; index++)
        {
            entries[index]._result.TrySetResult(new ClaimedKey(entries[index].Claim.Claim, stored[index]));
        }
    }

    /// <inheritdoc/>
    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to load {Key}: {why}."));

    /// <inheritdoc/>
    public override void Refuse(string why) => Fail(new StoreRefusedException($"Failed to load {Key}: {why}."));

    /// <inheritdoc/>
    public override void Fail(Exception mistake) => _result.TrySetException(mistake);

    private KeyClaim Claim { get; } = new(key, claim);
}
