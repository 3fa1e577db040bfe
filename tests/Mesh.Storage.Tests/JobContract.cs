using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests;

/// <summary>The leases, the ends and the records of jobs, which are the same in each store.</summary>
public abstract class JobContract : StoreTest
{
    private protected const string Service = "account";

    private const string Deferred = JobRows.DeferredMethod, Cancel = JobRows.CancelMethod;

    private protected JobContract(TestDatabase database)
        : base(database)
    {
    }

    /// <summary>A time in the past, because PostgreSQL removes a record only if it has expired by its own clock too.</summary>
    private protected static DateTimeOffset Now => new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private protected static DateTimeOffset LeaseEnd => Now.AddSeconds(30);

    private protected static JobRecord Succeeded => new("run", "succeeded", 1, Now.AddSeconds(-2), Now.AddSeconds(-1), Now, Now.AddDays(1));

    private protected IJobTables Jobs => Database.Jobs;

    [StoreFact]
    public async Task Take_MoreJobsThanTheLimit_LeasesOnlyTheOldest()
    {
        await SendAsync(Job(3), Job(1), Job(2));

        var taken = await TakeReadyAsync(limit: 2);

        Assert.Equal([JobKey(3), JobKey(1)], taken.Select(row => row.Key));
        Assert.All(taken, row => Assert.True(row is { Message.Tries: 0, Due: null, IsParked: false }));
        Assert.Equal("""{"number":3}""", Text(taken[0].Message.Body));
        Assert.True(JobRows.IsLeased(await FindAsync(1), Now));
        Assert.Equal(JobKey(2), Assert.Single(await TakeReadyAsync()).Key);
    }

    [StoreFact]
    public async Task Take_ConcurrentWorkers_LeaseEachJobOnce()
    {
        await SendAsync([.. Enumerable.Range(0, 100).Select(number => Job(number))]);

        var taken = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(DrainAsync)));

        Assert.Equal(Enumerable.Range(0, 100).Select(JobKey), taken.SelectMany(keys => keys).Order());

        async Task<List<DurableKey>> DrainAsync()
        {
            var keys = new List<DurableKey>();
            while (await TakeReadyAsync(limit: 3) is { Length: > 0 } rows)
            {
                Assert.InRange(rows.Length, 1, 3);
                keys.AddRange(rows.Select(row => row.Key));
            }

            return keys;
        }
    }

    [StoreFact]
    public async Task Take_EarlierRowsCannotRun_TheyDoNotUseUpTheLimit()
    {
        await SendAsync(Message("anna", "run"), Job(1) with { To = new("other", JobKey(1).Key) }, Job(2, "v2:ask:run"));
        await SendAsync(Job(3), Job(3, Cancel), Job(4), Job(4) with { Due = LeaseEnd }, Delayed(5, LeaseEnd), Job(6), Job(7), Job(8));
        await TakeByKeyAsync(6, Now);
        await Database.PostponeAsync(JobKey(7), (await FindAsync(7)).Message.Name, tries: 1, due: null);

        Assert.Equal(JobKey(8), Assert.Single(await TakeReadyAsync(limit: 1)).Key);
        Assert.Empty(await TakeReadyAsync());
        Assert.Empty(await TakeDueAsync(Now));
    }

    [StoreFact]
    public async Task Take_FromACursor_LeavesEarlierJobsToTheSearch()
    {
        await SendAsync(Job(1), Job(2), Delayed(3, Now.AddSeconds(-1)), Delayed(4, Now));
        var (first, second) = ((await FindAsync(1)).Message.Seq, (await FindAsync(2)).Message.Seq);

        Assert.Equal(JobKey(2), Assert.Single(await Jobs.TakeAsync(new(Service, new(second, null), 10, Now, LeaseEnd))).Key);
        Assert.Equal(JobKey(4), Assert.Single(await Jobs.TakeAsync(new(Service, new(null, Now), 10, Now, LeaseEnd))).Key);

        var found = await Jobs.FindFreeAsync(["other", Service, "a"], Now);
        Assert.Equal([default, new JobCursor(first, Now.AddSeconds(-1)), default], found);
    }

    [StoreFact]
    public async Task Take_ManyJobsAreDueLater_LeasesOnlyDueJobsInTheOrderOfTheirTimes()
    {
        await SendAsync([.. Enumerable.Range(10, 300).Select(number => Delayed(number, Now.AddMilliseconds(1)))]);
        await SendAsync(Delayed(1, Now), Delayed(2, Now.AddSeconds(-1)));

        Assert.Equal(Now.AddSeconds(-1), Assert.Single(await TakeDueAsync(Now, limit: 1)).Due);
        Assert.Equal(JobKey(1), Assert.Single(await TakeDueAsync(Now)).Key);
        Assert.Equal(new JobCursor(null, null), Assert.Single(await Jobs.FindFreeAsync([Service], Now)));
    }

    [StoreFact]
    public async Task Send_DelayedJobFromTheInboxOrACommit_IsPostponedAndBlocksNoMailbox()
    {
        await SendAsync(Delayed(1, LeaseEnd));
        Assert.Equal([true], await Database.CommitAsync([new() { Before = await ClaimAsync("anna"), Sent = [Delayed(2, LeaseEnd), Job(3)] }]));

        Assert.Equal(JobKey(3), Assert.Single(await TakeReadyAsync()).Key);
        foreach (var number in new[] { 1, 2 })
        {
            Assert.Equal(LeaseEnd, (await FindAsync(number)).Due);
            Assert.Null(await Database.FindPostponedAsync(JobKey(number), Now));
            Assert.Empty(await TakeByKeyAsync(number, Now));
            Assert.Single(await TakeByKeyAsync(number, LeaseEnd));
        }
    }

    [StoreFact]
    public async Task Lease_IsRenewedAndThenExpires_OnlyTheKeyTakesTheJobAsACrash()
    {
        var (row, renewed) = (await LeaseAsync(1), LeaseEnd.AddSeconds(10));

        Assert.True(await MoveAsync(row, LeaseEnd, -MessageTries.PerEnd, renewed));

        Assert.Empty(await TakeByKeyAsync(1, LeaseEnd));
        Assert.Empty(await TakeDueAsync(renewed));
        Assert.Equal(row.Key, Assert.Single((await Database.FindDueAsync(Service, DuePlace.First, renewed)).Keys));
        Assert.Equal(new MessageTries(0, 1), Assert.Single(await TakeByKeyAsync(1, renewed)).Tried);
    }

    [StoreFact]
    public async Task Move_IsRepeated_HoldsAndStoresTheAttempt()
    {
        var (retried, parked) = (await LeaseAsync(1), await LeaseAsync(2));
        JobMove[] moves =
        [
            new(retried.Key, retried.Message.Name, LeaseEnd, 1, Now, Json("""{"error":1}""")),
            new(parked.Key, parked.Message.Name, LeaseEnd, 2, Due: null),
        ];

        Assert.Equal([true, true], await Jobs.MoveAsync(moves));
        Assert.Equal([true, true], await Jobs.MoveAsync(moves));

        var again = Assert.Single(await TakeDueAsync(Now)).Message;
        Assert.Equal(1, again.Tries);
        Assert.Equal("""{"error":1}""", Text(again.Body));
        Assert.Equal(new MessageTries(1, 1), (await FindAsync(1)).Message.Tried);
        Assert.True(await FindAsync(2) is { IsParked: true, Message.Tries: 2 });
    }

    [StoreFact]
    public async Task StaleWrite_JobHasEndedOrFailedElsewhere_ChangesNothing()
    {
        var (ended, failed) = (await LeaseAsync(1), await LeaseAsync(2));
        var canceled = Succeeded with { State = "canceled" };
        await Jobs.EndAsync([End(ended) with { Record = canceled }]);
        await Database.PostponeAsync(failed.Key, failed.Message.Name, tries: 3, due: null);

        Assert.False(await MoveAsync(ended, LeaseEnd, 1, Now));
        Assert.False(await MoveAsync(failed, LeaseEnd, 1, Now));
        Assert.Equal([false], await Jobs.EndAsync([End(ended)]));

        Assert.Empty(await Jobs.ListAsync(ended.Key));
        Assert.Equal(canceled, await Jobs.FindRecordAsync(ended.Key));
        Assert.True(await FindAsync(2) is { IsParked: true, Message.Tries: 3 });
    }

    [StoreFact]
    public async Task SearchRecords_FiltersAndLimits_ReturnMatchesAndTheLastScannedRecord()
    {
        JobRecord[] records =
            [Succeeded with { Expires = Now }, Succeeded with { Method = "other" }, Succeeded with { State = "canceled" }, Succeeded, Succeeded with { Expires = Now.AddDays(2) }];
        foreach (var (number, record) in records.Index())
        {
            await Jobs.EndAsync([End(await LeaseAsync(number)) with { Record = record }]);
        }

        var all = new JobRecordSearch(Now, Now.AddDays(3), new("", ""), Limit: 10, ScanLimit: 10);

        Assert.Equal(new(JobKey(4), records[4], 1), (await Jobs.SearchRecordsAsync(all))[0]);
        Assert.Equal("4321", await SearchAsync(all));
        Assert.Equal("43", await SearchAsync(all with { Limit = 2 }));
        Assert.Equal("21", await SearchAsync(all with { ExpiresBefore = Succeeded.Expires, KeyBefore = JobKey(3) }));
        Assert.Equal("43", await SearchAsync(all with { Service = Service, Method = "RUN", State = "succeeded" }));
        Assert.Equal("", await SearchAsync(all with { Service = "unknown" }));
        Assert.Equal("3", await SearchAsync(all with { Method = "other", ScanLimit = 2 }));

        async Task<string> SearchAsync(JobRecordSearch search) => string.Concat((await Jobs.SearchRecordsAsync(search)).Select(row => row.Key.Key[^1]));
    }

    [StoreFact]
    public async Task StaleWrite_AnotherJobHasTheNumber_ChangesNothing()
    {
        var row = await LeaseAsync(1);
        var earlier = row with { Message = row.Message with { Id = Guid.NewGuid() } };

        Assert.False(await MoveAsync(earlier, LeaseEnd, 1, Now));
        Assert.Equal([false], await Jobs.EndAsync([End(earlier)]));
        Assert.True(JobRows.IsLeased(await FindAsync(1), Now));
    }

    [StoreFact]
    public async Task End_Group_AppliesTheOptionsOfEachJob()
    {
        MessageItem[] rows = [await LeaseAsync(1), await LeaseAsync(2), await LeaseAsync(3)];
        await SendAsync(Job(4));

        var deleted = await Jobs.EndAsync(
        [
            End(rows[0]) with { KeepsStarted = true }, End(rows[1]) with { Record = null }, End(rows[2]),
            End(await FindAsync(4)) with { KeepsStarted = true },
        ]);

        Assert.Equal([false, true, true, true], deleted);
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));
        Assert.Null(await Jobs.FindRecordAsync(JobKey(1)));
        Assert.Null(await Jobs.FindRecordAsync(JobKey(2)));
        Assert.Equal(Succeeded, await Jobs.FindRecordAsync(JobKey(3)));
    }

    [StoreFact]
    public async Task End_IdHasARecord_ReplacesTheRecord()
    {
        var later = new JobRecord("other", "canceled", 0, Enqueued: null, Started: null, LeaseEnd, LeaseEnd.AddDays(1));

        Assert.True(await Store.BackgroundJobs.EndAsync(End(await LeaseAsync(1)), default));
        Assert.True(await Store.BackgroundJobs.EndAsync(End(await LeaseAsync(1)) with { Record = later }, default));

        Assert.Equal(later, await Jobs.FindRecordAsync(JobKey(1)));
    }

    [StoreFact]
    public async Task End_JobHasDuplicates_DropsThemUpToTheNextPermittedCancellation()
    {
        // The second row ends. The first row stands for a duplicate whose transaction has committed late.
        string[] methods = [Deferred, Deferred, Deferred, Cancel, Deferred, Cancel, Deferred, "plain"];
        foreach (var key in new[] { "worker", "commit" })
        {
            await SendAsync([.. methods.Select(method => Message(key, method))]);
            var rows = await Jobs.ListAsync(Key(key));
            await Database.PostponeAsync(Key(key), rows[2].Message.Name, tries: 0, Now);
            await Database.PostponeAsync(Key(key), rows[3].Message.Name, MessageTries.StoredIfForbidden, due: null);
            var end = End(rows[1]) with { DropsDuplicates = true };

            Assert.Equal([true], key == "worker" ? await Jobs.EndAsync([end]) : await Database.CommitAsync([await CreateCommitAsync(end)]));

            var left = (await Jobs.ListAsync(Key(key))).Select(row => row.Message.Seq);
            Assert.Equal([rows[3].Message.Seq, rows[5].Message.Seq, rows[6].Message.Seq], left);
            Assert.Equal(4, await Database.CountMailAsync(Key(key), 10));
        }
    }

    [StoreFact]
    public async Task Commit_GroupWithJobEnds_RecordsOnlyTheCommitsThatSucceed()
    {
        var stale = await CreateCommitAsync(End(await LeaseAsync(1)));
        await ClaimAsync(JobKey(1).Key);
        var plain = new KeyCommit { Before = await ClaimAsync("anna"), State = Json("1") };
        var current = await CreateCommitAsync(End(await LeaseAsync(2)));

        Assert.Equal([false, true, true], await Database.CommitAsync([stale, plain, current]));

        Assert.Null(await Jobs.FindRecordAsync(JobKey(1)));
        Assert.Single(await Jobs.ListAsync(JobKey(1)));
        Assert.Equal(Succeeded, await Jobs.FindRecordAsync(JobKey(2)));
        Assert.Empty(await Jobs.ListAsync(JobKey(2)));
    }

    [StoreFact]
    public async Task Commit_JobEnqueuesItsOwnIdAndWritesEverything_KeepsTheNewJob()
    {
        await SendAsync(Message("own", Deferred));
        var end = End(Assert.Single(await Jobs.ListAsync(Key("own")))) with { DropsDuplicates = true };
        var commit = (await CreateCommitAsync(end)) with
        {
            Sent = [Message("own", Cancel), Message("own", Deferred)],
            MoreReplies = [new(Guid.NewGuid(), 1, Json("1"))],
            Collections = new(false, [new("lines", false, [new("a", Json("1"))])]),
        };

        Assert.Equal([true], await Database.CommitAsync([commit]));

        Assert.Equal([Cancel, Deferred], (await Jobs.ListAsync(Key("own"))).Select(row => row.Message.Method));
        Assert.Equal(Succeeded, await Jobs.FindRecordAsync(Key("own")));
    }

    [StoreFact]
    public async Task FindWorkerKeys_KeysInEachCondition_ReturnsFreeJobsAndLiveLeases()
    {
        await LeaseAsync(1);
        await SendAsync(Job(1, Cancel), Job(2), Job(3), Job(3, Cancel), Job(4), Job(5), Message("anna", "run"));
        await TakeByKeyAsync(4, Now);
        await Database.CommitAsync([new() { Before = await ClaimAsync(JobKey(5).Key), Reminders = Json("{}"), Wake = Now }]);
        string[] keys = [.. Enumerable.Range(1, 6).Select(number => JobKey(number).Key), "anna"];

        Assert.Equal([keys[0], keys[1]], await Jobs.FindWorkerKeysAsync(Service, keys, Now));
        Assert.Equal([keys[1]], await Jobs.FindWorkerKeysAsync(Service, keys, LeaseEnd));
    }

    [StoreFact]
    public async Task Take_SomeJobsAreSkipped_LeasesTheOthers()
    {
        await SendAsync(Job(1), Job(2), Delayed(3, Now), Delayed(4, Now));
        long[] skipped = [(await FindAsync(1)).Message.Seq, (await FindAsync(3)).Message.Seq];

        var ready = await Jobs.TakeAsync(new(Service, new(Ready: 0, Due: null), Limit: 1, Now, LeaseEnd) { Skipped = skipped });
        var due = await Jobs.TakeAsync(new(Service, new(Ready: null, Now), Limit: 1, Now, LeaseEnd) { Skipped = skipped });

        Assert.Equal([JobKey(2), JobKey(4)], ready.Concat(due).Select(row => row.Key));
    }

    [StoreFact]
    public async Task FindKeysWithDueJobs_KeysInEachCondition_ReturnsReadyAndDueJobsAndCancellations()
    {
        await SendAsync(Job(0), Job(1, Cancel), Delayed(2, Now), Delayed(3, LeaseEnd), Message("anna", "run"));
        string[] keys = [.. Enumerable.Range(0, 5).Select(number => JobKey(number).Key), "anna"];

        Assert.Equal(keys[..3], await Jobs.FindKeysWithDueJobsAsync(Service, keys, Now));
    }

    [StoreFact]
    public async Task RemoveExpired_MoreRecordsThanABatch_RemovesThemInSteps()
    {
        const int Count = IJobTables.RemovalBatch + 1;
        await SendAsync([.. Enumerable.Range(1, Count).Select(number => Job(number))]);
        await Jobs.EndAsync([.. (await TakeReadyAsync(Count)).Select(row => End(row) with { Record = Succeeded with { Expires = Now } })]);
        await Jobs.EndAsync([End(await LeaseAsync(0))]);

        Assert.True(await Jobs.RemoveExpiredAsync(Now));
        Assert.False(await Jobs.RemoveExpiredAsync(Now));

        Assert.Null(await Jobs.FindRecordAsync(JobKey(1)));
        Assert.Null(await Jobs.FindRecordAsync(JobKey(Count)));
        Assert.NotNull(await Jobs.FindRecordAsync(JobKey(0)));
    }

    [StoreFact]
    public async Task Store_RecordHasExpired_RemovesItInTheBackground()
    {
        var clock = new FakeTimeProvider(Succeeded.Expires);
        await Jobs.EndAsync([End(await LeaseAsync(1))]);
        await ReopenAsync(new() { Clock = clock });

        await Eventually.Async(
            async () =>
            {
                clock.Advance(TimeSpan.FromMinutes(1));
                return await Jobs.FindRecordAsync(JobKey(1)) is null;
            },
            () => "the record still exists",
            TimeSpan.FromMinutes(1));
    }

    [StoreFact]
    public async Task Conditions_InSqlAndInCSharp_Agree()
    {
        var id = JobKey(1).Key;
        var rows =
            from key in new[] { id, $"zoë😀/{id}", $"{id}0", id[..^1], id.ToUpperInvariant(), "welcome/17" }
            from method in new[] { "run", "v2:run", "v2:ask:run", "$answer", "v2:$defer:run", Deferred, Cancel }
            from tries in new[] { 0, 1 }
            select (key, method, tries);

        foreach (var (key, method, tries) in rows)
        {
            var expected = (JobRows.IsForWorkers(key, method) ? "job" : "") + (JobRows.IsOutsideOrder(key, new(1, method, [], tries)) ? " outside" : "");
            var actual = await Beside.QueryAsync($"""
                select case when {JobRows.IsForWorkersSql} then 'job' else '' end || case when {JobRows.IsOutsideOrderSql} then ' outside' else '' end
                  from (select '{key}' as key, '{method}' as method, {tries} as tries) as m
                """);
            Assert.Equal((key, method, tries, expected), (key, method, tries, (string)actual!));
        }
    }

    private protected static DurableKey JobKey(int number) => Key($"{JobRows.KeyMark}{number:D32}");

    private protected static OutgoingMessage Job(int number, string method = "run") =>
        Message(JobKey(number).Key, method) with { Body = Json($$"""{"number":{{number}}}""") };

    private protected static JobEnd End(MessageItem row) => new(row.Key, row.Message.Name, Succeeded);

    private protected async Task SendAsync(params OutgoingMessage[] messages) =>
        await Store.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), messages)], Now);

    private protected async Task<MessageItem> FindAsync(int number) => Assert.Single(await Jobs.ListAsync(JobKey(number)));

    private protected async Task<MessageItem[]> TakeReadyAsync(int limit = 10) =>
        [.. (await Jobs.TakeAsync(new(Service, new(Ready: 0, Due: null), limit, Now, LeaseEnd))).OrderBy(row => row.Message.Seq)];

    private protected async Task<IReadOnlyList<StoredMessage>> TakeByKeyAsync(int number, DateTimeOffset now) =>
        (await Database.TakeAsync([JobKey(number)], now, [16]))[0];

    private protected async Task<MessageItem> LeaseAsync(int number)
    {
        await SendAsync(Job(number));
        return Assert.Single(await TakeReadyAsync());
    }

    private protected async Task<KeyCommit> CreateCommitAsync(JobEnd end) =>
        new() { Before = await ClaimAsync(end.Key.Key), State = Json("1"), Consumed = [end.Message], JobEnd = end };

    private static OutgoingMessage Message(string key, string method) => new(Key(key), method, Json("{}")) { Id = Guid.NewGuid() };

    private static OutgoingMessage Delayed(int number, DateTimeOffset due) => Job(number, Deferred) with { Due = due };

    private Task<IReadOnlyList<MessageItem>> TakeDueAsync(DateTimeOffset now, int limit = 10) =>
        Jobs.TakeAsync(new(Service, new(Ready: null, DateTimeOffset.UnixEpoch), limit, now, now.AddSeconds(30)));

    private Task<bool> MoveAsync(MessageItem row, DateTimeOffset from, int tries, DateTimeOffset due) =>
        Store.BackgroundJobs.MoveAsync(new(row.Key, row.Message.Name, from, tries, due), default);
}
