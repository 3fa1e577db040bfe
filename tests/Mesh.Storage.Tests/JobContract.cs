using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests;

/// <summary>The leases, the ends and the records of jobs, which are the same in each store.</summary>
public abstract class JobContract : StoreTest
{
    private protected const string Service = "account";

    private protected JobContract(TestDatabase database)
        : base(database)
    {
    }

    /// <summary>A time in the past, because PostgreSQL removes a record only if it has expired by its own clock too.</summary>
    private protected static DateTimeOffset Now => new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private protected static DateTimeOffset LeaseEnd => Now.AddSeconds(30);

    private protected static JobRecord Succeeded => new("run", "succeeded", 1, Now.AddSeconds(-2), Now.AddSeconds(-1), Now, Now.AddDays(1));

    private protected IJobTables Jobs => Database.Jobs;

    private static RowUpdate Retry => new(WorkState.Retrying, Failures: 1, Crashes: 0, Now);

    [StoreFact]
    public async Task Take_MoreJobsThanTheLimit_LeasesOnlyTheOldest()
    {
        await SendAsync(Job(3), Job(1), Job(2));

        var taken = await TakeReadyAsync(limit: 2);

        Assert.Equal([JobKey(3), JobKey(1)], taken.Select(row => row.Key));
        Assert.All(taken, row => Assert.True(row.Message is { Kind: WorkKind.Job, State: WorkState.Queued, LeaseUntil: null }));
        Assert.Equal("""{"number":3}""", Text(taken[0].Message.Body));
        Assert.Equal((WorkState.Running, null, LeaseEnd), await GetStateAsync(1));
        Assert.Equal(JobKey(2), Assert.Single(await TakeReadyAsync()).Key);
    }

    [StoreFact]
    public async Task Take_ConcurrentWorkers_LeaseEachJobOnce()
    {
        await SendAsync([.. Enumerable.Range(0, 100).Select(Job)]);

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
        await SendAsync(Message("anna"), Message("anna") with { Due = Now }, Job(1) with { To = new("other", JobKey(1).Key) });
        await SendAsync(Job(2) with { NeedsAdmission = true }, Job(3), Cancellation(3), Delayed(4, Now), Job(4) with { NeedsAdmission = true });
        await SendAsync(Delayed(5, LeaseEnd), Job(6), Job(7), Job(8), Delayed(9, Now));
        await TakeByKeyAsync(6, Now);
        await TakeByKeyAsync(9, Now);
        await FailAsync(JobKey(7), (await FindAsync(7)).Message.Name, due: null);

        Assert.Equal(JobKey(8), Assert.Single(await TakeReadyAsync(limit: 1)).Key);
        Assert.Empty(await TakeReadyAsync());
        Assert.Empty(await TakeDueAsync(Now));
        Assert.Equal(new JobCursor(null, null), Assert.Single(await Jobs.FindFreeAsync([Service], Now)));
    }

    [StoreFact]
    public async Task Take_KeyAlsoHasMessages_LeasesTheJobAndLeavesTheMessagesToTheKey()
    {
        await SendAsync(Message(JobKey(1).Key), Job(1));

        Assert.Equal(WorkKind.Job, Assert.Single(await TakeReadyAsync()).Message.Kind);
        Assert.Equal(WorkKind.Message, Assert.Single(await TakeByKeyAsync(1, Now)).Kind);
    }

    [StoreFact]
    public async Task Take_DueJobs_RemovesTheirDueTimesAndLeavesACrashedJobQueued()
    {
        await SendAsync(Delayed(1, Now), Job(2), Job(3));
        await UpdateAsync(JobKey(2), (await FindAsync(2)).Message.Name, new(WorkState.Retrying, 0, Crashes: 1, Now));
        await UpdateAsync(JobKey(3), (await FindAsync(3)).Message.Name, new(WorkState.Queued, 0, 0, Now));

        var taken = (await TakeDueAsync(Now)).Select(row => row.Message).OrderBy(row => row.Seq);

        Assert.Equal([WorkState.Scheduled, WorkState.Retrying, WorkState.Queued], taken.Select(row => row.State));
        Assert.All(taken, row => Assert.Equal(Now, row.Due));
        Assert.Equal((WorkState.Running, null, LeaseEnd), await GetStateAsync(1));
        Assert.Equal((WorkState.Queued, null, LeaseEnd), await GetStateAsync(2));
        Assert.Equal(Now, (await FindAsync(1)).Message.ScheduledFor);
        Assert.Empty(await TakeReadyAsync());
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

        Assert.Equal(Now.AddSeconds(-1), Assert.Single(await TakeDueAsync(Now, limit: 1)).Message.Due);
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
            Assert.Equal((WorkState.Scheduled, LeaseEnd, null), await GetStateAsync(number));
            Assert.Null(await Database.FindPostponedAsync(JobKey(number), Now));
            Assert.Empty(await TakeByKeyAsync(number, Now));
            Assert.Single(await TakeByKeyAsync(number, LeaseEnd));
        }
    }

    [StoreFact]
    public async Task Rescue_LeaseWasRenewed_CountsACrashOnlyAfterTheNewEnd()
    {
        var (row, renewed) = (await LeaseAsync(1), LeaseEnd.AddSeconds(10));

        Assert.True(await MoveAsync(row, LeaseEnd, new(WorkState.Running, 0, 0, Due: null) { LeaseUntil = renewed }));

        Assert.Empty(await Jobs.RescueAsync(Service, LeaseEnd, []));
        Assert.Empty(await Jobs.RescueAsync("other", renewed, []));
        Assert.Empty(await TakeByKeyAsync(1, renewed));
        Assert.Empty(await TakeDueAsync(renewed));
        Assert.Equal([row.Key.Key], await Jobs.RescueAsync(Service, renewed, []));
        Assert.True(Assert.Single(await TakeReadyAsync()).Message is { State: WorkState.Queued, Failures: 0, Crashes: 1, LeaseUntil: null });
    }

    [StoreFact]
    public async Task Rescue_JobHasNotStartedOrIsAlive_CountsNoCrash()
    {
        var (waiting, alive) = (await LeaseAsync(1), await LeaseAsync(2));
        await MoveAsync(waiting, LeaseEnd, new(WorkState.Queued, 0, Crashes: 1, Due: null) { LeaseUntil = LeaseEnd });

        Assert.Equal([waiting.Key.Key], await Jobs.RescueAsync(Service, LeaseEnd, [alive.Message.Seq]));

        Assert.True((await FindAsync(1)).Message is { State: WorkState.Queued, Crashes: 1, LeaseUntil: null });
        Assert.Equal((WorkState.Running, null, LeaseEnd), await GetStateAsync(2));
    }

    [StoreFact]
    public async Task Rescue_MoreLeasesThanAPage_RemovesThemInSteps()
    {
        await SendAsync([.. Enumerable.Range(0, IJobTables.PageSize + 1).Select(Job)]);
        await TakeReadyAsync(IJobTables.PageSize + 1);

        Assert.Equal(IJobTables.PageSize, (await Jobs.RescueAsync(Service, LeaseEnd, [])).Count);
        Assert.Single(await Jobs.RescueAsync(Service, LeaseEnd, []));
    }

    [StoreFact]
    public async Task Yield_JobsWithOneNameWereTakenTogether_ExactlyOneKeepsRunning()
    {
        await SendAsync([.. Enumerable.Range(0, 5).Select(number => Job(number) with { Label = "nightly" })]);
        var rows = await TakeReadyAsync();

        var yielded = await Task.WhenAll(rows.Select(row => Task.Run(() => YieldAsync(row))));

        Assert.Single(yielded, hasYielded => !hasYielded);
        foreach (var (number, hasYielded) in yielded.Index())
        {
            Assert.Equal(hasYielded ? (WorkState.Scheduled, Now, null) : (WorkState.Running, null, LeaseEnd), await GetStateAsync(number));
        }
    }

    [StoreFact]
    public async Task Yield_OtherRowsWithTheName_YieldsOnlyToAHeldJobOfTheService()
    {
        var elsewhere = new DurableKey("other", "a");
        await SendAsync(Job(1) with { Label = "nightly" }, Job(2) with { Label = "weekly" });
        var row = (await TakeReadyAsync())[0];
        await SendAsync(Job(3) with { Label = "nightly" }, Job(4) with { Label = "nightly", To = elsewhere });
        await SendAsync(Message("anna") with { Label = "nightly" });
        await Database.TakeAsync([new(Key("anna"), 1), new(elsewhere, 1)], Now);

        Assert.False(await YieldAsync(row));

        await TakeByKeyAsync(3, Now);
        Assert.True(await YieldAsync(row));
    }

    [StoreFact]
    public async Task Move_IsRepeated_HoldsAndStoresTheAttempt()
    {
        var (retried, parked) = (await LeaseAsync(1), await LeaseAsync(2));
        JobMove[] moves =
        [
            new(retried.Key, retried.Message.Name, LeaseEnd, new(WorkState.Retrying, 1, 0, Now) { Error = Json("[1]"), Envelope = Json("{}") }),
            new(parked.Key, parked.Message.Name, LeaseEnd, new(WorkState.Failed, 2, 3, Due: null) { IsRefused = true }),
        ];

        Assert.Equal([true, true], await Jobs.MoveAsync(moves));
        Assert.Equal([true, true], await Jobs.MoveAsync(moves));

        var again = Assert.Single(await TakeDueAsync(Now)).Message;
        Assert.Equal((1, """{"number":1}""", "[1]", "{}"), (again.Failures, Text(again.Body), Text(again.Error), Text(again.Envelope)));
        Assert.True((await FindAsync(2)).Message is { State: WorkState.Failed, Failures: 2, Crashes: 3, IsRefused: true, LeaseUntil: null });
    }

    [StoreFact]
    public async Task StaleWrite_JobHasEndedFailedOrBeenLeasedElsewhere_ChangesNothing()
    {
        var (ended, failed, leased) = (await LeaseAsync(1), await LeaseAsync(2), await LeaseAsync(3));
        var canceled = Succeeded with { State = "canceled" };
        await Jobs.EndAsync([End(ended) with { Record = canceled }]);
        await FailAsync(failed.Key, failed.Message.Name, due: null);

        Assert.False(await MoveAsync(ended, LeaseEnd, Retry));
        Assert.False(await MoveAsync(failed, LeaseEnd, Retry));
        Assert.False(await MoveAsync(leased, LeaseEnd.AddMilliseconds(-1), Retry));
        Assert.Equal([false], await Jobs.EndAsync([End(ended)]));

        Assert.Empty(await ListAsync(ended.Key));
        Assert.Equal(canceled, await Jobs.FindRecordAsync(ended.Key));
        Assert.Equal((WorkState.Failed, null, null), await GetStateAsync(2));
        Assert.Equal((WorkState.Running, null, LeaseEnd), await GetStateAsync(3));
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

        Assert.False(await MoveAsync(earlier, LeaseEnd, Retry));
        Assert.Equal([false], await Jobs.EndAsync([End(earlier)]));
        Assert.Equal((WorkState.Running, null, LeaseEnd), await GetStateAsync(1));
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
    public async Task End_KeepsStarted_KeepsAJobThatItsKeyRunsOrThatHasOnlyALease()
    {
        var leased = await LeaseAsync(1);
        await MoveAsync(leased, LeaseEnd, new(WorkState.Queued, 0, Crashes: 1, Due: null) { LeaseUntil = LeaseEnd });
        await SendAsync(Job(2));
        await TakeByKeyAsync(2, Now);

        JobEnd[] ends = [End(leased) with { KeepsStarted = true }, End(await FindAsync(2)) with { KeepsStarted = true }];
        Assert.Equal([false, false], await Jobs.EndAsync(ends));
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
        Assert.Single(await ListAsync(JobKey(1)));
        Assert.Equal(Succeeded, await Jobs.FindRecordAsync(JobKey(2)));
        Assert.Empty(await ListAsync(JobKey(2)));
    }

    [StoreFact]
    public async Task Commit_JobEnqueuesItsOwnIdAndWritesEverything_KeepsTheNewJob()
    {
        await SendAsync(Job(1));
        var end = End(await FindAsync(1));
        var commit = (await CreateCommitAsync(end)) with
        {
            Sent = [Cancellation(1), Job(1) with { NeedsAdmission = true }],
            MoreReplies = [new(Guid.NewGuid(), 1, Json("1"))],
            Collections = new(false, [new("lines", false, [new("a", Json("1"))])]),
        };

        Assert.Equal([true], await Database.CommitAsync([commit]));

        Assert.Equal([WorkKind.Cancellation, WorkKind.Job], (await ListAsync(JobKey(1))).Select(row => row.Kind));
        Assert.Equal(Succeeded, await Jobs.FindRecordAsync(JobKey(1)));
    }

    [StoreFact]
    public async Task FindMailAndFindDue_SkippingJobs_ReturnOnlyKeysWithAMessageOrAWakeTime()
    {
        await SendAsync(Job(1), Delayed(2, Now), Job(3), Message(JobKey(3).Key), Message(JobKey(4).Key) with { Due = Now }, Job(5));
        await Database.CommitAsync([new() { Before = await ClaimAsync(JobKey(5).Key), Reminders = Json("{}"), Wake = Now }]);

        Assert.Equal([JobKey(3)], (await Database.FindMailAsync(Service, "", skipsJobs: true)).Keys.Select(mail => mail.Key));
        Assert.Equal([JobKey(4), JobKey(5)], (await Database.FindDueAsync(Service, DuePlace.First, Now, skipsJobs: true)).Keys.Order());
    }

    [StoreFact]
    public async Task Rescue_JobWasDelayed_MakesItDueAgain()
    {
        await SendAsync(Delayed(1, Now));
        Assert.Single(await TakeDueAsync(Now));

        await Jobs.RescueAsync(Service, LeaseEnd, []);

        Assert.Equal((WorkState.Queued, Now, null), await GetStateAsync(1));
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
    public async Task RemoveExpired_MoreRecordsThanABatch_RemovesThemInSteps()
    {
        const int Count = IJobTables.RemovalBatch + 1;
        await SendAsync([.. Enumerable.Range(1, Count).Select(Job)]);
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

    private protected static DurableKey JobKey(int number) => Key($"job-{number:D6}");

    private protected static OutgoingMessage Job(int number) =>
        Message(JobKey(number).Key) with { Kind = WorkKind.Job, Body = Json($$"""{"number":{{number}}}""") };

    private protected static OutgoingMessage Cancellation(int number) =>
        Message(JobKey(number).Key) with { Kind = WorkKind.Cancellation, Method = CancellationMethods.Job, NeedsAdmission = true };

    private protected static JobEnd End(MessageItem row) => new(row.Key, row.Message.Name, Succeeded);

    private protected async Task SendAsync(params OutgoingMessage[] messages) =>
        await Store.Inbox.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), messages)], Now);

    private protected async Task<MessageItem> FindAsync(int number) => new(JobKey(number), Assert.Single(await ListAsync(JobKey(number))));

    private protected Task<IReadOnlyList<StoredMessage>> ListAsync(DurableKey key) => Store.BackgroundJobs.ListAsync(new(key), default);

    private protected async Task<MessageItem[]> TakeReadyAsync(int limit = 10) =>
        [.. (await Jobs.TakeAsync(new(Service, new(Ready: 0, Due: null), limit, Now, LeaseEnd))).OrderBy(row => row.Message.Seq)];

    private protected async Task<IReadOnlyList<StoredMessage>> TakeByKeyAsync(int number, DateTimeOffset now) =>
        (await Database.TakeAsync([new(JobKey(number), 16)], now))[0];

    private protected async Task<MessageItem> LeaseAsync(int number)
    {
        await SendAsync(Job(number));
        return Assert.Single(await TakeReadyAsync());
    }

    private protected async Task<KeyCommit> CreateCommitAsync(JobEnd end) =>
        new() { Before = await ClaimAsync(end.Key.Key), State = Json("1"), Consumed = [end.Message], JobEnd = end };

    private static OutgoingMessage Message(string key) => new(Key(key), "run", Json("{}")) { Id = Guid.NewGuid() };

    private static OutgoingMessage Delayed(int number, DateTimeOffset due) => Job(number) with { Due = due };

    private Task<IReadOnlyList<MessageItem>> TakeDueAsync(DateTimeOffset now, int limit = 10) =>
        Jobs.TakeAsync(new(Service, new(Ready: null, DateTimeOffset.UnixEpoch), limit, now, now.AddSeconds(30)));

    private Task<bool> MoveAsync(MessageItem row, DateTimeOffset lease, RowUpdate update) =>
        Store.BackgroundJobs.MoveAsync(new(row.Key, row.Message.Name, lease, update), default);

    private Task<bool> YieldAsync(MessageItem row) => Jobs.YieldAsync(row.Key, row.Message.Name, row.Message.Label!, Now);

    private async Task<(WorkState State, DateTimeOffset? Due, DateTimeOffset? LeaseUntil)> GetStateAsync(int number)
    {
        var row = (await FindAsync(number)).Message;
        return (row.State, row.Due, row.LeaseUntil);
    }
}
