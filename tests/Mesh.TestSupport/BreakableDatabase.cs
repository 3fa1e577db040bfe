using Mesh.Storage;

namespace Mesh.Tests.Support;

/// <summary>A real database whose connection the test can break.</summary>
internal sealed class BreakableDatabase(IStateDatabase database) : IStateDatabase
{
    public int Writers => database.Writers;

    public long LostConnections { get; set; }

    public IStateArchive? Archive => database.Archive;

    public IWorkTables? Work => database.Work;

    public INodeTable? Nodes => ForwardsNodeTable ? database.Nodes : null;

    public DatabaseId? Id => ForwardsNodeTable ? database.Id : null;

    /// <summary>Whether a replica can find its cluster through this database.</summary>
    public bool ForwardsNodeTable { get; init; }

    public IInboxTable? Inbox { get => field ?? database.Inbox; init; }

    public IJobTables Jobs => database.Jobs;

    public ICollectionTables Collections => database.Collections;

    public IIndexTables Indexes => database.Indexes;

    public string? CollectionTablesError => database.CollectionTablesError;

    /// <summary>How many commits there were.</summary>
    public int Commits { get; private set; }

    /// <summary>How many messages each mailbox pretends to have; null for the truth.</summary>
    public int? WaitingMail { get; set; }

    /// <summary>How often a mailbox was counted.</summary>
    public int MailCounts { get; private set; }

    /// <summary>What the cleanup of replies throws; null to let it run.</summary>
    public DatabaseException? CleanupError { get; set; }

    /// <summary>Called before each transaction.</summary>
    public Func<Task> Before { get; set; } = () => Task.CompletedTask;

    /// <summary>Called after each commit that has taken place, before anybody hears of it.</summary>
    public Func<Task> AfterCommit { get; set; } = () => Task.CompletedTask;

    /// <summary>Called after each read of a row, before its result is returned.</summary>
    public Func<Task> AfterRead { get; set; } = () => Task.CompletedTask;

    public Task OpenAsync(CancellationToken cancellation) => database.OpenAsync(cancellation);

    public async Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys)
    {
        await Before();
        return await database.ClaimAsync(keys);
    }

    public async Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits)
    {
        await Before();
        var stored = await database.CommitAsync(commits);
        Commits += stored.Count(one => one);
        await AfterCommit();
        return stored;
    }

    public async Task<StoredRow?> ReadAsync(DurableKey key)
    {
        await Before();
        var row = await database.ReadAsync(key);
        await AfterRead();
        return row;
    }

    public async Task<StoredReply?> FindReplyAsync(Guid id)
    {
        await Before();
        return await database.FindReplyAsync(id);
    }

    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) => database.ReleaseAsync(keys);

    public IBulkDeletion BulkDeletion => database.BulkDeletion;

    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) => database.FindEmptyKeysAsync(service, from);

    public async Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now)
    {
        await Before();
        return await database.TakeAsync(mailboxes, now);
    }

    public async Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update)
    {
        await Before();
        await database.UpdateAsync(key, message, update);
    }

    public async Task NoteReminderAsync(Guid id, DurableKey key, string mark)
    {
        await Before();
        await database.NoteReminderAsync(id, key, mark);
    }

    public async Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now)
    {
        await Before();
        return await database.FindPostponedAsync(key, now);
    }

    public async Task<int> CountMailAsync(DurableKey key, int limit)
    {
        await Before();
        MailCounts++;
        return WaitingMail ?? await database.CountMailAsync(key, limit);
    }

    public async Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed)
    {
        await Before();
        return await database.ListMailAsync(key, methods, limit, areDelayed);
    }

    public async Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false)
    {
        await Before();
        return await database.FindMailAsync(service, from, skipsJobs);
    }

    public async Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after)
    {
        await Before();
        return await database.FindNewestMailAsync(service, after);
    }

    public async Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false)
    {
        await Before();
        return await database.FindDueAsync(service, from, until, skipsJobs);
    }

    public async Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services)
    {
        await Before();
        return await database.FindServicesWithMailAsync(services);
    }

    public async Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(
        IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until)
    {
        await Before();
        return await database.FindServicesWithDueWorkAsync(services, from, until);
    }

    public Task<long> RemoveOldRepliesAsync(long? passed) =>
        CleanupError is { } error ? throw error : database.RemoveOldRepliesAsync(passed);

    public ValueTask DisposeAsync() => database.DisposeAsync();

    /// <summary>No transaction reaches the database any more.</summary>
    public void Cut() => Before = () => throw new DatabaseException(DatabaseFault.NotReached, "the cable is cut");

    /// <summary>They do again.</summary>
    public void Mend() => (Before, AfterCommit) = (() => Task.CompletedTask, () => Task.CompletedTask);
}
