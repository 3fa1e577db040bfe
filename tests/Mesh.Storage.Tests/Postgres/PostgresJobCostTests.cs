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
            $"insert into mesh_message (service, key, method, body) select 'mail', {NewKey}, 'run', '1' from generate_series(1, 10100)");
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
    public Task Enqueue_Job_CallsNoNotifyAndNoTrigger() => RunAsync(async (tables, database, recorder) =>
    {
        var job = new OutgoingMessage(new("mail", "welcome/17"), JobRows.DeferredMethod, "{}"u8.ToArray());

        await recorder.MeasureAsync(() => database.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [job])], Now));

        Assert.DoesNotContain("notify", recorder.LastText, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(0L, await tables.QueryAsync("select count(*) from pg_trigger where tgrelid = 'mesh_message'::regclass"));
    });

    private static bool HasGrown(StatementCost before, StatementCost after) =>
        after.Rows > (1.2 * before.Rows) + 20 || after.Buffers > (1.7 * before.Buffers) + 20;

    /// <summary>Returns the statements that add a backlog. The rows that no worker of the service can take come first.</summary>
    private static string Fill(int size) => $"""
        insert into mesh_message (service, key, method, body, parked, due)
        select service, coalesce(key, {NewKey}), 'run', '1', parked, due::timestamptz
          from (values (1, 'mail', 'busy', false, null), (2, 'other', null, false, null), (3, 'mail', null, true, '2021-01-01 00:00Z'),
                       (4, 'mail', null, true, '2019-01-01 00:00Z'), (5, 'mail', null, false, null)) as kinds(place, service, key, parked, due),
               generate_series(1, {size})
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
        await AddAsync("FindWorkerKeys", () => jobs.FindWorkerKeysAsync("mail", [rows[0].Key.Key, "busy", "unknown"], Now));
        await AddAsync("FindKeysWithDueJobs", () => jobs.FindKeysWithDueJobsAsync("mail", [rows[0].Key.Key, "busy", "unknown"], Now));
        await AddAsync("List", () => jobs.ListAsync(rows[0].Key));
        await AddAsync("Move", () => jobs.MoveAsync([new(rows[0].Key, rows[0].Message.Name, LeaseEnd, 1, Now)]));
        await AddAsync("End", () => jobs.EndAsync([End(rows[0])]));
        await database.ClaimAsync([new(rows[1].Key, 1)]);
        var commit = new KeyCommit { Before = new(rows[1].Key, 1, 0), Consumed = [rows[1].Message.Name], JobEnd = End(rows[1]) };
        await AddAsync("End in a commit", async () => Assert.Equal([true], await database.CommitAsync([commit])));
        await AddAsync("FindRecord", () => jobs.FindRecordAsync(rows[0].Key));
        await AddAsync("RemoveExpired", () => jobs.RemoveExpiredAsync(Now));
        return costs;

        async Task AddAsync(string name, Func<Task> operation) => costs.Add(name, await recorder.MeasureAsync(operation));

        static JobEnd End(MessageItem row) =>
            new(row.Key, row.Message.Name, new("run", "succeeded", 1, Now, Now, Now, LeaseEnd)) { DropsDuplicates = true };
    }

    private Task AssertBoundedAsync(bool hasStatistics) => RunAsync(async (tables, database, recorder) =>
    {
        var (small, large) = (await FillAndMeasureAsync(1_200), await FillAndMeasureAsync(6_000));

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
