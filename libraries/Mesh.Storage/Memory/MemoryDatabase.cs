using System.Text.Json;

namespace Mesh.Storage.Memory;

/// <summary>
/// An in-memory database for tests. Its data outlives the nodes of a cluster, and ends with the process. Any number of connections may
/// share one database. Thread-safe, and each call completes synchronously.
/// </summary>
/// <param name="safeguards">The safeguards that are on.</param>
internal sealed class MemoryDatabase(Safeguards? safeguards = null) : IStateDatabase
{
    private static readonly JsonReaderOptions Json = new() { MaxDepth = 1_000 }; // SQLite's maximum depth

    private readonly Lock _lock = new();
    private readonly Safeguards _safeguards = safeguards ?? Safeguards.All;

    /// <summary>The stored data. A test can keep the value and set it again later, to simulate a restore from a backup.</summary>
    public MemoryTables Tables
    {
        get;
        set
        {
            lock (_lock)
            {
                field = value;
            }
        }
    } = new();

    /// <inheritdoc/>
    public int Writers => 1;

    /// <inheritdoc/>
    public long LostConnections => 0;

    /// <inheritdoc/>
    public IWorkTables Work => new MemoryWorkTables(this);

    /// <inheritdoc/>
    public ICollectionTables Collections => new MemoryCollectionTables(this);

    /// <inheritdoc/>
    public IIndexTables Indexes => new MemoryIndexTables(this, _safeguards);

    /// <inheritdoc/>
    public IInboxTable Inbox => new MemoryInbox(this);

    /// <inheritdoc/>
    public IJobTables Jobs => new MemoryJobs(this);

    /// <inheritdoc/>
    public Task OpenAsync(CancellationToken cancellation) => Task.CompletedTask;

    public async Task ResetAsync(Func<Task> resetDatabase, CancellationToken cancellationToken)
    {
        await resetDatabase().ConfigureAwait(false);
        await RunAsync(tables => (tables.WithoutData(), true)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys) => RunAsync<IReadOnlyList<StoredState>>(tables =>
    {
        tables = keys.Aggregate(tables, (before, key) => before.Claim(key));
        return (tables, [.. keys.Select(key => tables.Read(key.Key)!.Stored)]);
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits) => commits.Any(HasInvalidJson)
        ? Task.FromException<IReadOnlyList<bool>>(new DatabaseException(DatabaseFault.Refused, "the data is not valid JSON"))
        : RunAsync<IReadOnlyList<bool>>(tables =>
        {
            var stored = new bool[commits.Count];
            for (var index = 0; index < stored.Length; index++)
            {
                if (tables.CommitState(commits[index], _safeguards) is { } after)
                {
                    (stored[index], tables) = (true, after.CommitRest(commits[index], _safeguards));
                    tables = _safeguards.IsOn(Safeguard.RowsInCommit) ? tables.CommitRows(commits[index], _safeguards) : tables;
                }
            }

            return (tables, stored);
        });

    /// <inheritdoc/>
    public Task<StoredRow?> ReadAsync(DurableKey key) => RunAsync(tables => (tables, tables.Read(key)));

    /// <inheritdoc/>
    public Task<StoredReply?> FindReplyAsync(Guid id) => RunAsync(tables => (tables, tables.FindReply(id)));

    /// <inheritdoc/>
    public IBulkDeletion BulkDeletion => new MemoryBulkDeletion(this);

    /// <inheritdoc/>
    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) =>
        RunAsync(tables => (keys.Aggregate(tables, (rest, key) => rest.Release(key)), true));

    /// <inheritdoc/>
    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) => ReadAsync(tables => tables.FindEmptyKeys(service, from));

    /// <inheritdoc/>
    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now) =>
        RunAsync<IReadOnlyList<IReadOnlyList<StoredMessage>>>(tables =>
        {
            var taken = new IReadOnlyList<StoredMessage>[mailboxes.Count];
            for (var index = 0; index < taken.Length; index++)
            {
                (tables, var messages) = tables.Take(mailboxes[index], now);
                taken[index] = _safeguards.IsOn(Safeguard.MessageOrder) ? messages : [.. messages.Reverse()];
            }

            return (tables, taken);
        });

    /// <inheritdoc/>
    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) =>
        RunAsync(tables => (tables.Update(key, message, update, _safeguards), true));

    /// <inheritdoc/>
    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) => RunAsync(tables => (tables.NoteReminder(id, key, mark), true));

    /// <inheritdoc/>
    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) => RunAsync(tables => (tables, tables.FindPostponed(key, now)));

    /// <inheritdoc/>
    public Task<int> CountMailAsync(DurableKey key, int limit) => ReadAsync(tables => Math.Min(tables.Messages.Count(key), limit));

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        RunAsync(tables => (tables, tables.ListMail(key, methods, limit, areDelayed)));

    /// <inheritdoc/>
    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) =>
        RunAsync(tables => (tables, tables.FindMail(service, from, skipsJobs)));

    /// <inheritdoc/>
    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        ReadAsync(tables => tables.FindNewestMail(service, after));

    /// <inheritdoc/>
    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) =>
        RunAsync(tables => (tables, tables.FindDue(service, from, until, skipsJobs)));

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services) =>
        ReadAsync<IReadOnlyList<string>>(tables => [.. services.Where(service => tables.FindMail(service, "").Keys.Count > 0)]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(
        IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) => ReadAsync<IReadOnlyList<string>>(
        tables =>
        [
            .. services.Where(service => tables.Messages.New(service).Any()
                || tables.Messages.Leased(service).Any()
                || tables.FindDue(service, new(from, ""), until).Keys.Count > 0),
        ]);

    /// <inheritdoc/>
    public Task<long> RemoveOldRepliesAsync(long? passed) => RunAsync(tables =>
    {
        var after = tables.RemoveOldReplies(passed);
        return (after, after.Period);
    });

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Runs a transaction.</summary>
    public Task<T> RunAsync<T>(Func<MemoryTables, (MemoryTables Tables, T Result)> transaction)
    {
        lock (_lock)
        {
            (Tables, var result) = transaction(Tables);
            return Task.FromResult(result);
        }
    }

    /// <summary>Runs a transaction that changes nothing.</summary>
    public Task<T> ReadAsync<T>(Func<MemoryTables, T> read) => RunAsync(tables => (tables, read(tables)));

    private static bool HasInvalidJson(KeyCommit commit) =>
        !(IsJson(commit.State) && IsJson(commit.Reminders) && commit.Sent.All(IsJson));

    private static bool IsJson(OutgoingMessage message) => IsJson(message.Body) && IsJson(message.Envelope) && IsJson(message.Earlier?.Error);

    private static bool IsJson(byte[]? text)
    {
        if (text is null)
        {
            return true;
        }

        try
        {
            var reader = new Utf8JsonReader(text, Json);
            while (reader.Read())
            {
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
