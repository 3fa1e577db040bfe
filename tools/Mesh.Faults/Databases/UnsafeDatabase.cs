using Mesh.Storage;

namespace Mesh.Faults.Databases;

/// <summary>Makes a real database behave as if some of its safeguards were missing, to prove that a scenario notices.</summary>
/// <remarks>The SQL of the database is unchanged. This class works around each check from the outside.</remarks>
/// <param name="inner">The real database.</param>
/// <param name="safeguards">The safeguards that stay in effect.</param>
internal sealed class UnsafeDatabase(IStateDatabase inner, Safeguards safeguards) : IStateDatabase
{
    private readonly CommonClaim _claims = new(isUsed: !safeguards.IsOn(Safeguard.CheckClaim));

    public int Writers => inner.Writers;

    public long LostConnections => inner.LostConnections;

    public DatabaseId? Id => inner.Id;

    public IStateArchive? Archive => inner.Archive;

    public IWorkTables? Work => inner.Work;

    public INodeTable? Nodes => inner.Nodes;

    public IApplicationTables? ApplicationTables => inner.ApplicationTables;

    public IInboxTable? Inbox => inner.Inbox;

    public ICollectionTables Collections => new CommonClaimCollections(inner.Collections, _claims);

    public IJobTables Jobs => inner.Jobs;

    public IIndexTables Indexes => inner.Indexes;

    public string? CollectionTablesError => inner.CollectionTablesError;

    /// <summary>Whether a safeguard of the store is off.</summary>
    public static bool IsNeeded(Safeguards safeguards)
    {
        Safeguard[] ofStore =
        [
            Safeguard.CheckClaim, Safeguard.CheckVersion, Safeguard.StoredReplies, Safeguard.OneTransaction,
            Safeguard.MessageIds, Safeguard.MessageOrder, Safeguard.TableGuard, Safeguard.TableCommitsSentOnce,
        ];
        return !ofStore.All(safeguards.IsOn);
    }

    public async Task<StoredRow?> ReadFromPrimaryAsync(DurableKey key) =>
        _claims.Restore(key, await inner.ReadFromPrimaryAsync(key).ConfigureAwait(false));

    public Task<IReadOnlyList<bool>> CompareAsync(IReadOnlyList<KeyVersion> keys) => inner.CompareAsync([.. keys.Select(_claims.Replace)]);

    public Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys) =>
        inner.ClaimAsync([.. keys.Select(_claims.Replace)]);

    public async Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits)
    {
        var weakened = commits.Select(Weaken).ToArray();
        var stored = (await inner.CommitAsync(weakened).ConfigureAwait(false)).ToArray();
        for (var index = 0; index < stored.Length; index++)
        {
            stored[index] = stored[index] || await TryForceAsync(weakened[index]).ConfigureAwait(false);
        }

        if (!safeguards.IsOn(Safeguard.OneTransaction))
        {
            await SendSeparatelyAsync([.. commits.Where((_, index) => stored[index]).SelectMany(commit => commit.Sent)]).ConfigureAwait(false);
        }

        return stored;
    }

    public async Task<StoredRow?> ReadAsync(DurableKey key) => _claims.Restore(key, await inner.ReadAsync(key).ConfigureAwait(false));

    public async Task<StoredRow?> ReadConfirmedAsync(DurableKey key) =>
        _claims.Restore(key, await inner.ReadConfirmedAsync(key).ConfigureAwait(false));

    public async Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now)
    {
        var taken = await inner.TakeAsync(mailboxes, now).ConfigureAwait(false);
        return safeguards.IsOn(Safeguard.MessageOrder) ? taken : [.. taken.Select(messages => messages.Reverse().ToArray())];
    }

    public Task OpenAsync(CancellationToken cancellation) => inner.OpenAsync(cancellation);

    public Task<StoredReply?> FindReplyAsync(Guid id) => inner.FindReplyAsync(id);

    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) => inner.ReleaseAsync([.. keys.Select(_claims.Replace)]);

    public IBulkDeletion BulkDeletion => inner.BulkDeletion;

    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) => inner.FindEmptyKeysAsync(service, from);

    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) => inner.UpdateAsync(key, message, update);

    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) => inner.NoteReminderAsync(id, key, mark);

    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) => inner.FindPostponedAsync(key, now);

    public Task<int> CountMailAsync(DurableKey key, int limit) => inner.CountMailAsync(key, limit);

    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        inner.ListMailAsync(key, methods, limit, areDelayed);

    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) => inner.FindMailAsync(service, from, skipsJobs);

    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        inner.FindNewestMailAsync(service, after);

    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) =>
        inner.FindDueAsync(service, from, until, skipsJobs);

    public Task<long> RemoveOldRepliesAsync(long? passed) => inner.RemoveOldRepliesAsync(passed);

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private KeyCommit Weaken(KeyCommit commit) => commit with
    {
        Before = _claims.Replace(commit.Before),
        Reply = safeguards.IsOn(Safeguard.StoredReplies) ? commit.Reply : null,
        MoreReplies = safeguards.IsOn(Safeguard.StoredReplies) ? commit.MoreReplies : [],
        Sent = safeguards.IsOn(Safeguard.OneTransaction) ? commit.Sent : [],
    };

    /// <summary>Repeats a refused commit without the preconditions that are switched off.</summary>
    /// <remarks>
    /// Without message ids, the commit is stored although its messages are gone. Only the memory store can also consume another message
    /// that has the same number.
    /// </remarks>
    private async Task<bool> TryForceAsync(KeyCommit commit)
    {
        if (safeguards.IsOn(Safeguard.CheckVersion) && safeguards.IsOn(Safeguard.MessageIds))
        {
            return false;
        }

        if (!safeguards.IsOn(Safeguard.CheckVersion) && await inner.ReadAsync(commit.Before.Key).ConfigureAwait(false) is { } row)
        {
            commit = commit with { Before = commit.Before with { Version = row.Stored.Version } };
        }

        var forced = commit with { Consumed = safeguards.IsOn(Safeguard.MessageIds) ? commit.Consumed : [] };
        return (await inner.CommitAsync([forced]).ConfigureAwait(false))[0];
    }

    /// <summary>Stores messages in a later transaction, as the commit of a temporary key.</summary>
    private async Task SendSeparatelyAsync(IReadOnlyList<OutgoingMessage> messages)
    {
        if (messages.Count == 0)
        {
            return;
        }

        var sender = new DurableKey("unsafe-sender", Guid.NewGuid().ToString("N"));
        await inner.ClaimAsync([new(sender, CommonClaim.Value)]).ConfigureAwait(false);
        await inner.CommitAsync([new KeyCommit { Before = new(sender, CommonClaim.Value, 0), Sent = messages }]).ConfigureAwait(false);
    }
}
