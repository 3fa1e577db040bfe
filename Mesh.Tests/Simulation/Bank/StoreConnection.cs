using System.Text;
using Mesh.Storage;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>The connections of one process to the database.</summary>
internal sealed class StoreConnection(World world, StoreServer server, WorldProcess process)
    : IStateDatabase, IPipelinedTakes, IBulkDeletion
{
    private static readonly TimeSpan ConnectTime = TimeSpan.FromMilliseconds(5);

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly HashSet<Action> _inFlight = []; // each action fails one running transaction
    private bool _isCut;

    public int Writers => 3;

    /// <summary>The process that owns the connections.</summary>
    public WorldProcess Process => process;

    /// <summary>The earliest time at which answers arrive.</summary>
    public TimeSpan AnswersFrom { get; set; }

    /// <summary>How much longer each answer takes.</summary>
    public TimeSpan Latency { get; set; }

    public long LostConnections { get; private set; }

    public ICollectionTables Collections => new StoreRows(this, server);

    /// <summary>The simulated services have no jobs, so the cleanup of records needs no server.</summary>
    public IJobTables Jobs { get; } = new Mesh.Storage.Memory.MemoryDatabase().Jobs;

    public IIndexTables Indexes => new StoreRows(this, server);

    public IPipelinedTakes? PipelinedTakes =>
        server.Safeguards.IsOn(Safeguard.OneTransaction) && server.Safeguards.IsOn(Safeguard.RowsInCommit) ? this : null;

    public Task OpenAsync(CancellationToken cancellation) => Task.CompletedTask;

    public Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys) => RunAsync(database => ClaimAsync(database, keys));

    public Task<(IReadOnlyList<StoredState> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> ClaimAndTakeAsync(
        IReadOnlyList<KeyClaim> keys, IReadOnlyList<MailboxTake> takes, DateTimeOffset now) =>
        RunAndTakeAsync(database => ClaimAsync(database, keys), isSynced: false, takes, now);

    public Task<(IReadOnlyList<bool> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> CommitAndTakeAsync(
        IReadOnlyList<KeyCommit> commits, IReadOnlyList<MailboxTake> takes, DateTimeOffset now)
    {
        commits = AsSentByBuild(commits);
        return RunAndTakeAsync(
            database => CommitAsync(database, commits), isSynced: server.Safeguards.IsOn(Safeguard.SeparateTakes), takes, now);
    }

    public async Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits)
    {
        commits = AsSentByBuild(commits);
        if (server.Safeguards.IsOn(Safeguard.OneTransaction))
        {
            var committed = await RunAsync(database => CommitAsync(database, commits), isSynced: true);
            if (!server.Safeguards.IsOn(Safeguard.RowsInCommit))
            {
                await RunAsync(_ => Task.FromResult(server.StoreRows(commits.Where((_, index) => committed[index]))), isSynced: true);
            }

            return committed;
        }

        var stored = await RunAsync(database => CommitAsync(database, [.. commits.Select(KeepOnlyState)]), isSynced: true);
        await RunAsync(_ => Task.FromResult(server.RunRest(commits.Where((_, index) => stored[index]))), isSynced: true);
        return stored;
    }

    public Task<StoredRow?> ReadAsync(DurableKey key) => RunAsync(database => database.ReadAsync(key));

    public Task<StoredReply?> FindReplyAsync(Guid id) => RunAsync(database => database.FindReplyAsync(id));

    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) => RunAsync(database => Done(database.ReleaseAsync(keys)));

    public IBulkDeletion BulkDeletion => this;

    Task<IReadOnlyList<DeletionCandidate>> IBulkDeletion.ReadAsync(string service, IReadOnlyList<string> keys) =>
        RunAsync(database => database.BulkDeletion.ReadAsync(service, keys));

    Task<IReadOnlyList<string>> IBulkDeletion.DeleteAsync(IReadOnlyList<KeyVersion> keys) =>
        RunAsync(database => database.BulkDeletion.DeleteAsync(keys));

    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) =>
        RunAsync(database => database.FindEmptyKeysAsync(service, from));

    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now) =>
        RunAsync(database => database.TakeAsync(mailboxes, now));

    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) =>
        RunAsync(database => Done(database.UpdateAsync(key, message, update)), isSynced: true);

    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) => RunAsync(database => Done(database.NoteReminderAsync(id, key, mark)));

    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) => RunAsync(database => database.FindPostponedAsync(key, now));

    public Task<int> CountMailAsync(DurableKey key, int limit) => RunAsync(database => database.CountMailAsync(key, limit));

    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        RunAsync(database => database.ListMailAsync(key, methods, limit, areDelayed));

    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) =>
        RunAsync(database => database.FindMailAsync(service, from, skipsJobs));

    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        RunAsync(database => database.FindNewestMailAsync(service, after));

    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) =>
        RunAsync(database => database.FindDueAsync(service, from, until, skipsJobs));

    public Task<long> RemoveOldRepliesAsync(long? passed) => RunAsync(database => database.RemoveOldRepliesAsync(passed));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Breaks the connections. Transactions in flight may still take effect, now or later.</summary>
    public void Cut()
    {
        _isCut = true;
        foreach (var fail in _inFlight.ToArray())
        {
            process.Schedule(TimeSpan.Zero, fail);
        }

        _inFlight.Clear();
    }

    private IReadOnlyList<KeyCommit> AsSentByBuild(IReadOnlyList<KeyCommit> commits) =>
        server.LacksIndexes(process) ? [.. commits.Select(commit => commit with { IndexValues = [] })] : commits;

    /// <summary>
    /// Runs a transaction, and then a second one that takes messages. Other transactions and faults can come between the two.
    /// </summary>
    private async Task<(T, IReadOnlyList<IReadOnlyList<StoredMessage>>)> RunAndTakeAsync<T>(
        Func<IStateDatabase, Task<T>> first, bool isSynced, IReadOnlyList<MailboxTake> takes, DateTimeOffset now)
    {
        var result = await RunAsync(first, isSynced);
        if (!server.IsUp)
        {
            _isCut = true;
            throw new DatabaseException(DatabaseFault.InDoubt, "the connection was cut");
        }

        return (result, await RunAsync(async database =>
        {
            var batches = new List<IReadOnlyList<StoredMessage>>();
            foreach (var take in takes)
            {
                var row = server.Tables.Read(take.Key);
                var isSkipped = row is null || row.Claim != take.Claim || row.Stored.Wake <= now;
                batches.Add(isSkipped ? [] : (await database.TakeAsync([new(take.Key, take.Limit) { SkipsJobs = take.SkipsJobs }], now))[0]);
                world.Trace.Add($"taken ahead for {process.Name}: {take.Key.Key} {batches[^1].Count}");
                server.OnTakenAhead(take, batches[^1]);
            }

            return batches;
        }));
    }

    private Task<IReadOnlyList<StoredState>> ClaimAsync(IStateDatabase database, IReadOnlyList<KeyClaim> keys)
    {
        keys.ToList().ForEach(key => world.Trace.Add($"claimed for {process.Name}: {key.Key.Key}"));
        return database.ClaimAsync(keys);
    }

    private async Task<IReadOnlyList<bool>> CommitAsync(IStateDatabase database, IReadOnlyList<KeyCommit> commits)
    {
        var stored = await database.CommitAsync(commits);
        foreach (var (commit, isStored) in commits.Zip(stored).Where(_ => world.Trace.IsOn))
        {
            world.Trace.Add($"{(isStored ? "stored" : "not stored")} for {process.Name}: {commit.Before.Key.Key} {commit.Before.Version + 1} {Text(commit.State)}");
        }

        return stored;
    }

    private static string Text(byte[]? json) => json is null ? "" : Encoding.UTF8.GetString(json);

    private static KeyCommit KeepOnlyState(KeyCommit commit) => new()
    {
        Before = commit.Before,
        Shape = commit.Shape,
        State = commit.State,
        Reminders = commit.Reminders,
        Wake = commit.Wake,
        Collections = commit.Collections,
        IndexValues = commit.IndexValues,
    };

    public static async Task<bool> Done(Task transaction)
    {
        await transaction;
        return true;
    }

    public Task<T> RunAsync<T>(Func<IStateDatabase, Task<T>> transaction, bool isSynced = false)
    {
        var result = new TaskCompletionSource<T>();
        if (!server.IsUp)
        {
            _isCut = true;
            process.Schedule(ConnectTime, () => result.TrySetException(new DatabaseException(DatabaseFault.NotReached, "the database is down")));
            return result.Task;
        }

        void Fail() => result.TrySetException(new DatabaseException(DatabaseFault.InDoubt, "the connection was cut"));

        var start = server.Starts;
        _inFlight.Add(Fail);
        world.After(_random.SecondsByScale(0.0001, 0.003) + (server.Slowness * _random.NextDouble()), Begin);
        return result.Task;

        void Begin()
        {
            if (_inFlight.Contains(Fail) || _random.Chance(0.3))
            {
                Run();
            }
            else if (_random.Chance(0.5))
            {
                world.After(_random.SecondsByScale(0.001, 1), Run); // the transaction was already sent, and waited for a lock
            }
        }

        void Run()
        {
            if (!server.IsUp || server.Starts != start)
            {
                return;
            }

            var done = server.Run(transaction, isSynced);
            var held = AnswersFrom > world.Now ? AnswersFrom - world.Now : TimeSpan.Zero;
            world.After(held + Latency + _random.SecondsByScale(0.0001, 0.003), () =>
            {
                if (_inFlight.Remove(Fail))
                {
                    process.Schedule(TimeSpan.Zero, () => Answer(done));
                }
            });
        }

        void Answer(T done)
        {
            LostConnections += _isCut ? 1 : 0; // counted only now, because no key could be checked during the outage
            _isCut = false;
            result.TrySetResult(done);
        }
    }
}
