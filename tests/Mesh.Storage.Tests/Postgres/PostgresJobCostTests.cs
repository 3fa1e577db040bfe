using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The statements of jobs read a number of rows and buffers that does not depend on the backlog.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresJobCostTests(PostgresServer server)
{
    private const string NewKey = "'mesh-job-' || md5(random()::text)";
    private const string Analyze = "analyze mesh_message, mesh_job_end, mesh_state";

    private static readonly DateTimeOffset Now = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset LeaseEnd = Now.AddSeconds(30);

    [StoreFact]
    public Task Statements_StatisticsOfEmptyTables_DoNotReadTheBacklog() => AssertBoundedAsync(hasStatistics: false);

    [StoreFact]
    public Task Statements_CurrentStatistics_DoNotReadTheBacklog() => AssertBoundedAsync(hasStatistics: true);

    [StoreFact]
    public Task Take_LongTransactionKeepsDeadRows_DoesNotReadThemFromItsCursor() => RunAsync(async (tables, database, recorder) =>
    {
        await tables.QueryAsync(
            $"insert into mesh_message (service, key, kind, method, args) select 'mail', {NewKey}, 'job', 'run', '1' from generate_series(1, 10100)");
        var before = await TakeAsync(0);
        await using var snapshot = await tables.BlockAsync("set transaction isolation level repeatable read; select from mesh_schema");
        var cursor = (long)(await tables.QueryAsync("select max(seq) - 100 from mesh_message"))!;
        await tables.QueryAsync($"delete from mesh_message where seq < {cursor}");

        var (fromCursor, fromStart) = (await TakeAsync(cursor), await TakeAsync(0));

        Assert.False(HasGrown(before, fromCursor), $"{before} -> {fromCursor}");
        Assert.True(HasGrown(fromCursor, fromStart), $"The dead rows cost nothing: {fromCursor} -> {fromStart}");

        Task<StatementCost> TakeAsync(long first) => recorder.MeasureAsync(
            async () => Assert.Single(await database.Jobs.TakeAsync(new("mail", new(first, null), 1, Now, LeaseEnd))));
    });

    [StoreFact]
    public Task SearchRecords_NothingMatches_ReadsOnlyItsScanLimit() => RunAsync(async (tables, database, recorder) =>
    {
        var (small, large) = (await FillAndSearchAsync(5_000), await FillAndSearchAsync(50_000));

        Assert.False(HasGrown(small, large), $"{small} -> {large}");

        async Task<StatementCost> FillAndSearchAsync(int size)
        {
            await tables.QueryAsync($"""
                truncate mesh_job_end;
                insert into mesh_job_end (service, key, method, state, attempts, ended, expires)
                select 'mail', {NewKey}, 'run', 'succeeded', 1, now(), timestamptz '2020-01-01 00:00Z' + n * interval '1 s' from generate_series(1, {size}) as n;
                {Analyze}
                """);
            var search = new JobRecordSearch(Now, Now.AddDays(1), new("", ""), Limit: 50, ScanLimit: 200) { Method = "other" };
            return await recorder.MeasureAsync(async () => Assert.Equal(200, Assert.Single(await database.Jobs.SearchRecordsAsync(search)).Position));
        }
    });

    /// <summary>A notification takes a lock at the commit, for which all other notifying transactions wait.</summary>
    [StoreFact]
    public Task Enqueue_PlainJob_CallsNoNotifyAndNoTrigger() => RunAsync(async (tables, database, recorder) =>
    {
        var job = new OutgoingMessage(new("mail", "welcome/17"), "run", "{}"u8.ToArray()) { Kind = WorkKind.Job };

        await recorder.MeasureAsync(() => database.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [job])], Now));

        Assert.DoesNotContain("notify", recorder.LastText, StringComparison.OrdinalIgnoreCase);
        Assert.Null(await tables.QueryAsync("select 1 from mesh_message where commit_order is not null"));
        Assert.Equal(1L, await tables.QueryAsync("select count(*) from pg_trigger where tgrelid = 'mesh_message'::regclass"));
    });

    /// <summary>A key's take writes no index entry, and a plain job has three entries while it waits and three more while it runs.</summary>
    [StoreFact]
    public Task SendAndTake_PlainRows_WriteFewIndexEntries() => RunAsync(async (tables, database, _) =>
    {
        var message = new OutgoingMessage(new("cart", "anna"), "add", "{}"u8.ToArray());

        await AssertEntriesAsync(2, () => SendAsync(message));
        await AssertEntriesAsync(0, async () => Assert.Single((await database.TakeAsync([new(message.To, 16)], Now))[0]));
        await AssertEntriesAsync(3, () => SendAsync(message with { To = new("mail", "1"), Kind = WorkKind.Job }));
        await AssertEntriesAsync(3, async () => Assert.Single(await database.Jobs.TakeAsync(new("mail", new(0, null), 1, Now, LeaseEnd))));

        Task SendAsync(OutgoingMessage row) => database.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [row])], Now);

        async Task AssertEntriesAsync(int expected, Func<Task> operation)
        {
            var before = await CountEntriesAsync();
            await operation();
            Assert.Equal(expected, await CountEntriesAsync() - before);
        }

        async Task<long> CountEntriesAsync() => (long)(await tables.QueryAsync("""
            create extension if not exists pageinspect schema public;
            select count(*) from pg_index, public.bt_page_items(indexrelid::regclass::text, 1)
             where indrelid = 'mesh_message'::regclass and pg_relation_size(indexrelid) > 8192
            """))!;
    });

    private static bool HasGrown(StatementCost before, StatementCost after) =>
        after.Rows > (1.2 * before.Rows) + 20 || after.Buffers > (1.7 * before.Buffers) + 20;

    /// <summary>Returns the statements that add a backlog. The rows that no worker of the service can take come first.</summary>
    /// <remarks>A size of 10,000 gives 200,000 queued jobs, and 100,000 keys with a scheduled message.</remarks>
    private static string Fill(int size) => $"""
        set local session_replication_role = replica; -- no trigger, so the new rows leave no dead rows
        insert into mesh_message (service, key, kind, state, name, method, args, due, scheduled_for)
        select service, coalesce(key, {NewKey}), kind, state, coalesce(name || n, case when state = 'scheduled' then 'timeout' end), 'run', '1',
               due::timestamptz, due::timestamptz
          from (values (1, 'mail', 'busy', 'message', 'queued', null, null),
                       (2, 'other', null, 'job', 'queued', null, null),
                       (3, 'mail', null, 'job', 'failed', null, null),
                       (4, 'mail', null, 'message', 'scheduled', null, '2021-01-01 00:00Z'),
                       (5, 'mail', 'timers', 'message', 'scheduled', 'timer', '2021-01-01 00:00Z'),
                       (6, 'mail', null, 'job', 'scheduled', null, '2021-01-01 00:00Z'),
                       (7, 'mail', null, 'job', 'retrying', null, '2019-01-01 00:00Z'),
                       (8, 'mail', null, 'job', 'queued', null, null),
                       (9, 'mail', 'duplicated', 'job', 'new', null, null),
                       (10, 'mail', null, 'job', 'new', null, null)) as kinds(place, service, key, kind, state, name, due),
               generate_series(1, {size} * case place when 4 then 10 when 8 then 20 else 1 end) as n
         order by place;
        insert into mesh_job_end (service, key, method, state, attempts, ended, expires)
        select 'mail', {NewKey}, 'run', 'succeeded', 1, now(), timestamptz '2019-01-01 00:00Z' from generate_series(1, {size})
        """;

    private static async Task<Dictionary<string, StatementCost>> MeasureAsync(PostgresDatabase database, PlanRecorder recorder)
    {
        var (jobs, costs) = (database.Jobs, new Dictionary<string, StatementCost>());
        IReadOnlyList<MessageItem> rows = [];
        await AddAsync("FindFree", () => jobs.FindFreeAsync(["idle", "mail"], Now));
        await AddAsync("FindFree before any due time", () => jobs.FindFreeAsync(["mail"], DateTimeOffset.UnixEpoch));
        await AddAsync("Take due jobs", () => jobs.TakeAsync(new("mail", new(null, DateTimeOffset.UnixEpoch), 2, Now, LeaseEnd)));
        await AddAsync("Take ready jobs", async () => rows = await jobs.TakeAsync(new("mail", new(0, null), 2, Now, LeaseEnd)));
        await AddAsync("Take behind scheduled messages", () => database.TakeAsync([new(new("mail", "timers"), 16)], Now));
        await AddAsync("FindServicesWithDueWork", () => database.FindServicesWithDueWorkAsync(["other"], KeyWake.Earliest, Now));
        await AddAsync("FindNew", () => jobs.FindNewAsync("mail", ""));
        await AddAsync("FindLeased", () => database.Work.FindLeasedAsync("mail", 0, 20));
        await AddAsync("FindReady", () => database.Work.FindReadyAsync("mail", "mesh-job-", 0, 20));
        await AddAsync("Count", () => database.Work.CountAsync("mail", Now, 100));
        await AddAsync("Rescue", () => jobs.RescueAsync("mail", Now, []));
        await AddAsync("Yield", () => jobs.YieldAsync(rows[0].Key, rows[0].Message.Name, "nightly", Now));
        await AddAsync("List a job", () => jobs.ListAsync([new(rows[0].Key, Now)]));
        await AddAsync("List duplicates", () => jobs.ListAsync([new(new("mail", "duplicated"))]));

        var delayed = new OutgoingMessage(new("mail", "anna"), "run", "1"u8.ToArray()) { NeedsAdmission = true, Label = "timeout", Due = Now };
        IReadOnlyList<StoredMessage> listed = [];
        await AddAsync("Send new rows", () => database.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [delayed, delayed])], Now));
        await AddAsync("List a name", async () => listed = (await jobs.ListAsync([new(delayed.To, Now)]))[0]);
        AdmissionChange[] changes =
        [
            new(listed[0].Name, WorkState.New, Update: null),
            new(listed[1].Name, WorkState.New, new(WorkState.Queued, 0, 0, Now)) { MovesToEnd = true },
        ];
        await AddAsync("Admit", async () => Assert.Equal([true], await jobs.AdmitAsync([new(delayed.To, changes, End(rows[0]).Record)])));
        await AddAsync("Move", () => jobs.MoveAsync([new(rows[0].Key, rows[0].Message.Name, LeaseEnd, new(WorkState.Retrying, 1, 0, Now))]));
        await AddAsync("End", () => jobs.EndAsync([End(rows[0])]));
        await database.ClaimAsync([new(rows[1].Key, 1)]);
        var commit = new KeyCommit { Before = new(rows[1].Key, 1, 0), Consumed = [rows[1].Message.Name], JobEnd = End(rows[1]) };
        await AddAsync("End in a commit", async () => Assert.Equal([true], await database.CommitAsync([commit])));
        await AddAsync("FindRecord", () => jobs.FindRecordAsync(rows[0].Key));
        await AddAsync("RemoveExpired", () => jobs.RemoveExpiredAsync(Now));
        return costs;

        async Task AddAsync(string name, Func<Task> operation) => costs.Add(name, await recorder.MeasureAsync(operation));

        static JobEnd End(MessageItem row) =>
            new(row.Key, row.Message.Name, new("run", "succeeded", 1, Now, Now, Now, LeaseEnd));
    }

    private Task AssertBoundedAsync(bool hasStatistics) => RunAsync(async (tables, database, recorder) =>
    {
        var (small, large) = (await FillAndMeasureAsync(2_000), await FillAndMeasureAsync(10_000));

        Assert.All(large, cost => Assert.False(HasGrown(small[cost.Key], cost.Value), $"{cost.Key}: {small[cost.Key]} -> {cost.Value}"));

        async Task<Dictionary<string, StatementCost>> FillAndMeasureAsync(int size)
        {
            await tables.QueryAsync($"truncate mesh_message, mesh_job_end; {Analyze}");
            await tables.QueryAsync(hasStatistics ? $"{Fill(size)}; {Analyze}" : Fill(size));
            return await MeasureAsync(database, recorder);
        }
    });

    private async Task RunAsync(Func<PostgresTestDatabase, PostgresDatabase, PlanRecorder, Task> test)
    {
        await using var tables = new PostgresTestDatabase(server);
        await tables.PrepareAsync();
        await using var database = new PostgresDatabase(tables.ConnectionString);
        await database.OpenAsync(default);
        await tables.QueryAsync(
            "alter table mesh_message set (autovacuum_enabled = off); alter table mesh_job_end set (autovacuum_enabled = off)");
        var recorder = new PlanRecorder(database);
        await recorder.StartAsync();
        await test(tables, database, recorder);
    }
}
