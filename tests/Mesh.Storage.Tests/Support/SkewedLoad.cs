using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Support;

/// <summary>Where the messages of a backlog wait.</summary>
internal enum Skew
{
    /// <summary>All messages are ready, and are for one key.</summary>
    OneMailbox,

    /// <summary>That key also has postponed messages, and another key has parked messages.</summary>
    OneMailboxWithFailures,

    /// <summary>Many keys have a ready and a postponed message each.</summary>
    ManyMailboxes,
}

/// <summary>
/// Fills the tables with a backlog of the service "job" that is all due at one time, and runs the hot operations for that service and for
/// the quiet service "cart".
/// </summary>
/// <param name="tables">Fills the tables.</param>
/// <param name="database">Runs the operations.</param>
/// <param name="skew">Where the messages wait.</param>
internal sealed class SkewedLoad(PostgresTestDatabase tables, PostgresDatabase database, Skew skew)
{
    private const int PhaseIndex = 1, StartIndex = 2;
    private const int FailedJobs = 2_100; // more than the query planner's first limit
    private const int NewerJobs = 2_100;
    private const string Due = "timestamptz '2026-01-01 00:00:00Z'";

    private static readonly DateTimeOffset Now = new(2026, 1, 1, 1, 0, 0, TimeSpan.Zero);
    private static readonly DurableKey Busy = new("job", "busy");
    private static readonly IndexDefinition Phase = new("phase", "test");
    private static readonly IndexDefinition Start = new("start", "test");
    private static readonly byte[] Json = "1"u8.ToArray();

    private int _size;
    private int _round;

    public async Task PrepareAsync()
    {
        await database.Indexes.RegisterAsync("job", [Phase, Start], Now);
        await tables.QueryAsync("update mesh_index set scan_position = null");
        await ForEachTableAsync("alter table %s set (autovacuum_enabled = off)");
    }

    public Task AnalyzeAsync() => ForEachTableAsync("analyze %s");

    /// <summary>Adds the evenly distributed rows of a normal day.</summary>
    public Task AddQuietRowsAsync(int count) => tables.QueryAsync($"""
        insert into mesh_state (service, key, claim, state, wake)
        select 'quiet' || n % 3, n, 0, '1', {Due} + n * interval '1 day' from generate_series(1, {count}) n;
        insert into mesh_message (service, key, method, args) select 'quiet' || n % 3, n, '', '1' from generate_series(1, {count / 50}) n
        """);

    public async Task GrowAsync(int size)
    {
        if (size == 0)
        {
            return;
        }

        var added = $"generate_series({_size + 1}, {size}) n";
        var jobs = $"generate_series({(_size == 0 ? 1 : _size + NewerJobs + 1)}, {size + NewerJobs}) n";
        const string Key = "'j' || lpad(n::text, 6, '0')", Id = "lpad(n::text, 32, '0')::uuid";
        var receiver = skew == Skew.ManyMailboxes ? Key : "'busy'";
        var failed = $"{added} where {skew != Skew.OneMailbox}";
        _size = size;
        await tables.QueryAsync($"""
            set session_replication_role = replica; -- no triggers, because the index entries are inserted below
            insert into mesh_state (service, key, claim, state, reminders, wake) select 'job', {Key}, 0, '1', '1', {Due} from {jobs};
            insert into mesh_index_entry select {Key}, {PhaseIndex}, int2send((n <= {FailedJobs})::int::int2) from {jobs};
            insert into mesh_index_entry select {Key}, {StartIndex}, int4send(n) from {jobs};
            insert into mesh_message (service, key, method, args) select 'job', {receiver}, '', '1' from {added};
            insert into mesh_message (service, key, method, args, state, due)
            select 'job', {receiver}, '', '1', state, {Due} from unnest(array['retrying', 'scheduled']) as state, {failed};
            insert into mesh_message (service, key, method, args, state) select 'job', 'broken', '', '1', 'failed' from {failed};
            insert into mesh_reply (id, slot, digest, answer) select {Id}, 3, 1, '' from {added};
            insert into mesh_origin select {Id}, 'job', {Key}, '1' from {added};
            insert into mesh_answer (id, digest, answer, origin) select {Id}, 1, '', {Id} from {added};
            insert into mesh_inbox (id, expires) select {Id}, now() + interval '1 day' from {added};
            insert into mesh_collection select 'job', {Key}, 'lines', {Id}, 1 from {added};
            insert into mesh_entry select lpad('1', 32, '0')::uuid, {Key}, '1' from {added}
            """);
    }

    /// <summary>Passes each operation with its name to a function that runs it.</summary>
    public async Task RunAsync(Func<string, Func<Task>, Task> measure)
    {
        _round++;
        await RunKeyAsync(new("job", $"new{_round}"), (name, operation) => measure($"{name} (job)", operation));
        await RunKeyAsync(new("cart", $"new{_round}"), (name, operation) => measure($"{name} (cart)", operation));

        await measure("Take of a backlog", () => database.TakeAsync([new(Busy, 16)], Now));
        await measure(
            "Claim and take of a backlog", () => database.ClaimAndTakeAsync([new(Busy, 1)], [new(Busy, 1, 16, _ => { })], Now));
        await measure("Take behind parked messages", () => database.TakeAsync([new(new("job", "broken"), 16)], Now));
        await measure("CountMail of a backlog", () => database.CountMailAsync(Busy, 100));
        await measure("FindPostponed of a backlog", () => database.FindPostponedAsync(Busy, Now));
        await measure("FindDue, last page", () => database.FindDueAsync("job", new(Now.AddHours(-1), $"j{_size:000000}"), Now));

        var large = new DurableKey("job", "j000001");
        await measure("Read entries", () => database.Collections.ReadAsync(new(large, "lines", TextRange.All, false, 10)));
        await measure("Read entries backward", () => database.Collections.ReadAsync(new(large, "lines", new("a", "z"), true, 10)));
        await measure("Count entries", () => database.Collections.CountAsync(large, "lines", ["j000002"]));
        await measure("List collections", () => database.Collections.ListAsync(large));

        await RunMaintenanceAsync(measure);
        await RunQueriesAsync(measure);
        await RunOperatorAsync(measure);
    }

    private static StoredReply NewReply() => new(Guid.NewGuid(), 1, Json);

    private async Task RunKeyAsync(DurableKey key, Func<string, Func<Task>, Task> measure)
    {
        var version = new KeyVersion(key, 1, 0);
        var message = new OutgoingMessage(key, "add", Json);
        IReadOnlyList<StoredMessage> taken = [];

        await measure("Claim", () => database.ClaimAsync([new(key, 1)]));
        await measure("Read", () => database.ReadFromPrimaryAsync(key));
        await measure("Read rows", () => database.ReadRowsAsync([Busy, key]));
        await measure("Compare", () => database.CompareAsync([new(Busy, 1, 0), version]));
        await measure("Compare one", () => database.CompareAsync([version]));
        await measure("FindReply", () => database.FindReplyAsync(Guid.NewGuid()));
        await measure("FindReplyIds", () => database.FindReplyIdsAsync([Guid.NewGuid(), Guid.NewGuid()]));
        await measure("Commit a state", () => CommitAsync(new() { Before = version, State = Json, Reply = NewReply() }));
        await measure("Send", () => database.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [message])], Now));
        await measure("Commit everything", () => CommitAsync(new()
        {
            Before = version,
            State = Json,
            Sent = [message, message, message, message],
            Reply = NewReply(),
            MoreReplies = [NewReply()],
            Collections = new(false, [new("lines", false, [new("a", Json), new("b", null)]), new("none", false, [new("a", null)])]),
            IndexValues = [new(Phase, [0, 0]), new(Start, [0])],
        }));
        await measure("Take", async () => taken = (await database.TakeAsync([new(key, 16)], Now))[0]);
        Assert.Equal(5, taken.Count);
        await measure("Consume one", () => CommitAsync(new() { Before = version, State = Json, Consumed = [taken[2].Name] }));
        await measure(
            "Consume two", () => CommitAsync(new() { Before = version, State = Json, Consumed = [taken[3].Name, taken[4].Name] }));
        await measure("Update", () => database.UpdateAsync(key, taken[0].Name, new(WorkState.Retrying, 1, 0, Now)));
        await measure("ListMail", () => database.ListMailAsync(key, ["add"], 10, areDelayed: false));
        await measure("FindPostponed", () => database.FindPostponedAsync(key, Now));
        await measure("CountMail", () => database.CountMailAsync(key, 100));
        await measure("FindMail", () => database.FindMailAsync(key.Service, ""));
        await measure("FindDue", () => database.FindDueAsync(key.Service, DuePlace.First, Now));
        await measure("FindServicesWithMail", () => database.FindServicesWithMailAsync([key.Service]));
        await measure("FindServicesWithDueWork", () => database.FindServicesWithDueWorkAsync([key.Service], KeyWake.Earliest, Now));
        await measure("ListKeys", () => database.Archive.ListKeysAsync(new(key.Service, ""), 10));
        await measure("Commit a deletion", () => CommitAsync(
            new() { Before = version, Consumed = [taken[0].Name, taken[1].Name], Collections = new(ClearsAll: true, []) }));
        await measure("FindEmptyKeys", () => database.FindEmptyKeysAsync(key.Service, ""));
        await measure("Release", () => database.ReleaseAsync([version]));

        version = version with { Version = 0 };
        await database.ClaimAsync([new(key, 1)]);
        await CommitAsync(new() { Before = version, State = Json, Collections = new(false, [new("lines", false, [new("a", Json)])]) });
        await measure("Read for a bulk deletion", () => database.BulkDeletion.ReadAsync(key.Service, [key.Key]));
        await measure("Delete in bulk", async () => Assert.Single(await database.BulkDeletion.DeleteAsync([version])));

        async Task CommitAsync(KeyCommit commit)
        {
            Assert.True((await database.CommitAsync([commit]))[0]);
            version = version with { Version = version.Version + 1 };
        }
    }

    private async Task RunMaintenanceAsync(Func<string, Func<Task>, Task> measure)
    {
        // A finished reminder of a key with a backlog. Its ID sorts into the first page.
        var reminder = Guid.Parse("0000000000000000000000000000000a");
        await measure("NoteReminder", () => database.NoteReminderAsync(reminder, Busy, "gone"));
        await measure("RemoveAnswers", () => ExecuteAsync(PostgresReplies.RemoveAnswers, Guid.Empty));
        await measure("RemoveReminders", () => ExecuteAsync(PostgresReplies.RemoveReminders, Guid.Empty));
        await measure("RemoveCleared", database.Collections.RemoveClearedAsync);
        await measure("RemoveDropped", database.Indexes.RemoveDroppedAsync);
        await measure("RemoveExpired", () => database.Inbox.RemoveExpiredAsync(Now));
        await measure("Check", () => ExecuteAsync(PostgresStatements.Check, Guid.NewGuid()));
    }

    private async Task RunQueriesAsync(Func<string, Func<Task>, Task> measure)
    {
        var indexes = new IndexStore(database, new());
        var (failed, running) = (IndexRange.FromValues(PhaseIndex, [[0, 1]]), IndexRange.FromValues(PhaseIndex, [[0, 0]]));
        await measure("Query by key", () => QueryAsync(new("job", TextRange.All, [failed]), first: 1));
        await measure("Query the newest running jobs", () => QueryAsync(Newest(running), first: _size + NewerJobs));
        await measure("Query failed jobs behind newer jobs", () => QueryAsync(Newest(failed), first: FailedJobs));

        static KeyQuery Newest(IndexRange phase) =>
            new("job", TextRange.All, [phase, IndexRange.All(StartIndex)]) { SortIndex = StartIndex, IsDescending = true };

        async Task QueryAsync(KeyQuery query, int first)
        {
            var page = await indexes.QueryAsync(query, 20, 100_000, default);
            Assert.Equal(_size == 0 ? [] : [$"j{first:000000}"], page!.Keys.Take(1).Select(key => key.Position.Key));
        }
    }

    private async Task RunOperatorAsync(Func<string, Func<Task>, Task> measure)
    {
        var (work, indexes) = (database.Work, new IndexStore(database, new()));
        var (before, late) = (Now.AddDays(-1), $"j{_size - 50:000000}");
        long[] numbers = [.. Enumerable.Range(600, 20).Select(number => (long)number)];
        await measure("List the services with messages", work.ListServicesAsync);
        await measure("List the services with wake times", work.ListServicesWithWakesAsync);
        await measure("Count messages that are due", () => work.CountAsync("job", Now, 100));
        await measure("Count messages that are retrying", () => work.CountAsync("job", before, 100));
        await measure("List ready messages", () => work.FindReadyAsync("job", "", 0, 20));
        await measure("List ready messages, late page", () => work.FindReadyAsync("job", "busy", _size - 50, 20));
        await measure("List leased jobs", () => work.FindLeasedAsync("job", 0, 20));
        await measure("List parked messages", () => work.FindParkedAsync("job", "", 20));
        await measure("List postponed messages", () => work.FindPostponedAsync("job", new(before, ""), Now, 20));
        await measure("List postponed messages, late page", () => work.FindPostponedAsync("job", new(Now.AddHours(-1), late), Now, 20));
        await measure("List the messages of a key", () => work.FindSetAsideAsync(new("job", "j000007")));
        await measure("Read messages", () => work.ReadAsync(numbers));
        await measure("List reminders", () => work.ReadRemindersAsync("job", new(KeyWake.KeptActive, ""), 20));
        await measure("List reminders, late page", () => work.ReadRemindersAsync("job", new(Now.AddHours(-1), late), 20));
        await measure("Count reminders", () => work.CountWakesAsync("job", new(KeyWake.Earliest, ""), Now.AddYears(100), 100));
        foreach (var change in Enum.GetValues<MessageChange>())
        {
            await measure($"{change}", () => work.ChangeAsync("other", change, numbers, Now)); // finds the rows, and keeps the backlog
        }

        // These are the queries of WaitIndex: one value of an index, possibly for some keys, or a queue between other values.
        var (value, queue) = (IndexRange.FromValues(PhaseIndex, [[0, 0]]), new IndexRange(StartIndex, [0, 0, 8, 0], [0, 1]));
        var prefixed = new KeyQuery("job", TextRange.WithPrefix(late[..^2]), [value]) { SortIndex = PhaseIndex, AllowsIncomplete = true };
        await measure("List jobs with a prefix", () => indexes.QueryAsync(prefixed, 20, 100_000, default));
        foreach (var range in new[] { value, queue })
        {
            var query = new KeyQuery("job", TextRange.All, [range]) { SortIndex = range.Index, AllowsIncomplete = true };
            var last = query with { After = new(range.IsSingleValue ? [0, 0] : [0, 0, 9, 0], late) };
            await measure($"Count jobs in index {range.Index}", () => indexes.CountAsync(query, 100, default));
            await measure($"List jobs in index {range.Index}", () => indexes.QueryAsync(query, 20, 100_000, default));
            await measure($"List jobs in index {range.Index}, late page", () => indexes.QueryAsync(last, 20, 100_000, default));
        }
    }

    private async Task ExecuteAsync(string sql, params object[] values)
    {
        await using var session = await database.BorrowSessionAsync();
        await session.RunAsync(
            sql,
            parameters => Array.ForEach(values, value => parameters.Add(new NpgsqlParameter { Value = value })),
            _ => Task.FromResult(true),
            seconds: 0);
    }

    private Task<object?> ForEachTableAsync(string format) => tables.QueryAsync($"""
        do $$ declare name regclass; begin
          for name in select oid from pg_class where relnamespace = current_schema()::regnamespace and relkind = 'r' loop
            execute format('{format}', name);
          end loop;
        end $$
        """);
}
