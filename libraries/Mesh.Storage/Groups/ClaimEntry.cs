namespace Mesh.Storage.Groups;

/// <summary>A key that is to be claimed and loaded.</summary>
internal sealed class ClaimEntry(DurableKey key, long claim, TaskCreationOptions resumption, CancellationToken giveUp)
    : GroupEntry(key, 0, giveUp)
{
    private readonly TaskCompletionSource<ClaimedKey> _result = new(resumption);

    /// <summary>What the caller waits for.</summary>
    public Task<ClaimedKey> Result => _result.Task;

    /// <summary>Only the first attempt uses the offer, so that a take that keeps failing cannot fail the claim.</summary>
    public TakeOffer? FirstBatch { private get; set; }

    /// <inheritdoc/>
    public override bool IsDone => _result.Task.IsCompleted;

    /// <summary>Claims a group in one transaction. To claim a key twice does no harm, so a lost connection leaves no doubt.</summary>
    public static async Task RunAsync(IStateDatabase database, IReadOnlyList<GroupEntry> group, TimeProvider clock)
    {
        var entries = group.Cast<ClaimEntry>().ToList();
        var claims = entries.ConvertAll(entry => entry.Claim);
        var takes = new GroupTakes();
        if (database.PipelinedTakes is not null)
        {
            foreach (var entry in entries)
            {
                takes.Add(entry.FirstBatch?.Invoke(entry.Claim.Claim));
                entry.FirstBatch = null;
            }
        }

        var stored = takes.IsEmpty
            ? await database.ClaimAsync(claims).ConfigureAwait(false)
            : await takes.RunAsync(all => database.PipelinedTakes!.ClaimAndTakeAsync(claims, all, clock.GetUtcNow())).ConfigureAwait(false);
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
