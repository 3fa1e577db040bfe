using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The search for new rows, the listing of a key, and the admission as a compare-and-swap, which are the same in each store.</summary>
public abstract class AdmissionContract : StoreTest
{
    private const string Service = "account";

    private static readonly DateTimeOffset Now = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly RowUpdate Queued = new(WorkState.Queued, Failures: 0, Crashes: 0, Due: null);
    private static readonly JobRecord Replaced = new("run", "replaced", 0, Now, Started: null, Now, Now.AddDays(1));

    private protected AdmissionContract(TestDatabase database)
        : base(database)
    {
    }

    private IJobTables Jobs => Database.Jobs;

    [StoreFact]
    public async Task Send_EveryColumnThroughTheInbox_IsListedWithoutItsArguments()
    {
        await SendAsync(NewJob("a") with { Label = "zoë", Due = Now, Envelope = Json("""{"context": "\u0000"}""") });

        var row = Assert.Single(await ListAsync("a"));

        Assert.Equal((WorkKind.Job, WorkState.New, "run", "zoë", Now, Now), (row.Kind, row.State, row.Method, row.Label, row.Due, row.ScheduledFor));
        Assert.Equal(("{}", """{"context": "\u0000"}"""), (Text(row.Body), Text(row.Envelope)));
        Assert.NotNull(row.Id);
    }

    [StoreFact]
    public async Task FindNew_MoreKeysThanAPage_ReturnsEachKeyOnceAndInOrder()
    {
        string[] keys = [.. Enumerable.Range(0, IJobTables.PageSize + 1).Select(number => $"{number:D4}")];
        await SendAsync([.. Enumerable.Reverse(keys).Append(keys[0]).Select(NewJob), Message("0"), NewJob("0") with { To = new("other", "0") }]);

        Assert.Equal(keys[..^1], await Jobs.FindNewAsync(Service, ""));
        Assert.Equal(keys[^2..], await Jobs.FindNewAsync(Service, keys[^2]));
    }

    [StoreFact]
    public async Task FindNew_JobIsHeld_ReturnsTheKeysWhoseNewRowsNeedNotWait()
    {
        await SendAsync(Job("many"), Job("message"), Job("deleted"));
        await Jobs.TakeAsync(new(Service, new(Ready: 0, Due: null), 10, Now, Now.AddSeconds(30)));

        await SendAsync([.. Enumerable.Repeat(NewJob("many"), 5)]);
        await SendAsync(Delayed("message", "a", Now) with { NeedsAdmission = true }, Cancellation("deleted", CancellationMethods.Key));

        Assert.Equal(["deleted", "many", "message"], await Jobs.FindNewAsync(Service, ""));
    }

    [StoreFact]
    public async Task List_KeyHasRowsOfEachKind_ReturnsNewRowsJobsAndMessagesWithTheirNames()
    {
        await SendAsync(Job("a", "failed"), Job("a", "running"));
        await FailAsync(Key("a"), (await TakeBatchAsync(Key("a")))[0].Name, due: null);
        await SendAsync(Message("a"), Delayed("a", "replaced", Now), Delayed("a", "other", Now), Delayed("a", "canceled", Now), Job("a", "queued"));
        await SendAsync(Delayed("b", "replaced", Now), Job("b"));
        await SendAsync(
            Delayed("a", "replaced", Now) with { Method = "new", NeedsAdmission = true },
            Cancellation("a", CancellationMethods.Message) with { Label = "canceled" },
            Cancellation("a", CancellationMethods.Job));

        string[] expected = ["failed", "running", "replaced", "canceled", "queued", "new", CancellationMethods.Message, CancellationMethods.Job];
        Assert.Equal(expected, (await ListAsync("a")).Select(row => row.Method));
    }

    [StoreFact]
    public async Task List_CancellationWithoutAName_AddsEveryMessageThatWasDelayed()
    {
        foreach (var method in new[] { CancellationMethods.Key, CancellationMethods.Message })
        {
            await SendAsync(Delayed(method, "failed", Now), Delayed(method, "queued", Now));
            var rows = await ListAsync(method, Now);
            await FailAsync(Key(method), rows[0].Name, due: null);
            await UpdateAsync(Key(method), rows[1].Name, Queued with { Due = Now });
            await SendAsync(Message(method), Delayed(method, "unnamed", Now.AddDays(1)) with { Label = null }, Cancellation(method, method));

            Assert.Equal(["failed", "queued", "unnamed", method], (await ListAsync(method)).Select(row => row.Method));
        }
    }

    [StoreFact]
    public async Task List_DueBy_AddsTheScheduledMessagesThatAreDueFirst()
    {
        await SendAsync(Message("a"));
        await FailAsync(Key("a"), (await TakeBatchAsync(Key("a")))[0].Name, Now.AddDays(-2));
        var numbers = Enumerable.Range(0, RowListing.MaxDue).Select(number => $"{number}").ToList();
        await SendAsync([.. numbers.Select(name => Delayed("a", name, Now)), Delayed("a", "first", Now.AddSeconds(-1))]);

        Assert.Empty(await ListAsync("a"));
        Assert.Equal(["first"], (await ListAsync("a", Now.AddMilliseconds(-1))).Select(row => row.Method));
        Assert.Equal([.. numbers[..^1], "first"], (await ListAsync("a", Now)).Select(row => row.Method));
    }

    [StoreFact]
    public async Task ListAndAdmit_ManyNewRowsOfOneKey_ReturnThemInPages()
    {
        const int Count = 15 * RowListing.MaxNew;
        await SendAsync([.. Enumerable.Range(0, Count).Select(number => NewJob("a") with { Method = $"{number}" })]);

        for (var first = 0; first < Count; first += RowListing.MaxNew)
        {
            var rows = await ListAsync("a");

            Assert.Equal(Enumerable.Range(first, RowListing.MaxNew).Select(number => $"{number}"), rows.Select(row => row.Method));
            Assert.True(await AdmitAsync("a", [.. rows.Select(Delete)]));
        }

        Assert.Equal(0, await Database.CountMailAsync(Key("a"), 1));
    }

    [StoreFact]
    public async Task Admit_RowsAreAsExpected_StoresTheChangesAndTheRecord()
    {
        await SendAsync(Job("a"), NewJob("a") with { Envelope = Json("[1]") }, NewJob("a") with { Envelope = Json("[2]") });
        var rows = await ListAsync("a");
        var refusal = new RowUpdate(WorkState.Failed, 1, 2, Due: null) { IsRefused = true, Error = Json("[3]") };
        var delay = new RowUpdate(WorkState.Scheduled, 0, 0, Now) { Envelope = Json("[4]") };
        AdmissionChange[] changes = [Delete(rows[0]), new(rows[1].Name, WorkState.New, refusal), new(rows[2].Name, WorkState.New, delay)];

        Assert.Equal([true], await Jobs.AdmitAsync([new(Key("a"), changes, Replaced)]));

        var after = await ListAsync("a");
        Assert.Equal([rows[1].Name, rows[2].Name], after.Select(row => row.Name));
        Assert.True(after[0] is { State: WorkState.Failed, Failures: 1, Crashes: 2, IsRefused: true });
        Assert.Equal(("[3]", "[1]"), (Text(after[0].Error), Text(after[0].Envelope)));
        Assert.Equal((WorkState.Scheduled, Now, "[4]"), (after[1].State, after[1].Due, Text(after[1].Envelope)));
        Assert.Equal(Replaced, await Jobs.FindRecordAsync(Key("a")));
        Assert.Empty(await Jobs.FindNewAsync(Service, ""));
    }

    [StoreFact]
    public async Task Admit_NewRowWithALease_StaysListedAndChangeableButBlocksNoTake()
    {
        await SendAsync(Job("a"), NewJob("a"));
        var successor = (await ListAsync("a"))[1].Name;
        var aside = new RowUpdate(WorkState.New, Failures: 0, Crashes: 0, Due: null) { LeaseUntil = Now.AddMinutes(1) };

        Assert.Equal([true], await Jobs.AdmitAsync([new(Key("a"), [new(successor, WorkState.New, aside)], Record: null)]));

        Assert.Empty(await Jobs.FindNewAsync(Service, ""));
        Assert.NotEqual(successor, Assert.Single(await Jobs.TakeAsync(new(Service, new(0, Due: null), 10, Now, Now.AddSeconds(30)))).Message.Name);
        Assert.Equal(successor, (await ListAsync("a"))[1].Name);
        Assert.Equal([true], await Jobs.AdmitAsync([new(Key("a"), [new(successor, WorkState.New, Queued)], Record: null)]));
        Assert.Null((await ListAsync("a"))[1].LeaseUntil);
    }

    [StoreFact]
    public async Task Admit_OneRowIsNotAsExpected_StoresNothingForThatKey()
    {
        string[] keys = ["changed", "deleted", "foreign", "intact", "leased", "reused"];
        var admissions = new List<Admission>();
        foreach (var key in keys)
        {
            await SendAsync(NewJob(key), Job(key));
            var rows = await ListAsync(key);
            var job = key switch
            {
                "foreign" => (await ListAsync(keys[0]))[0],
                "reused" => rows[1] with { Id = Guid.NewGuid() },
                _ => rows[1],
            };
            admissions.Add(new(Key(key), [new(rows[0].Name, WorkState.New, Queued), Delete(job)], Replaced));
        }

        await FailAsync(Key("changed"), admissions[0].Changes[1].Row, Now);
        await Jobs.EndAsync([new(Key("deleted"), admissions[1].Changes[1].Row, Record: null)]);
        await UpdateAsync(Key("leased"), admissions[4].Changes[1].Row, Queued with { LeaseUntil = Now });

        Assert.Equal(keys.Select(key => key == "intact"), await Jobs.AdmitAsync(admissions));

        foreach (var key in keys)
        {
            Assert.Equal(key == "intact" ? WorkState.Queued : WorkState.New, (await ListAsync(key))[0].State);
            Assert.Equal(key == "intact" ? Replaced : null, await Jobs.FindRecordAsync(Key(key)));
        }
    }

    [StoreFact]
    public async Task Admit_MovesToEnd_NumbersTheRowsInTheOrderOfTheListAndKeepsTheirIds()
    {
        await SendAsync(Delayed("a", "late", Now), Delayed("a", "early", Now.AddSeconds(-1)), Message("a", "before"));
        var rows = await ListAsync("a", Now);

        Assert.True(await AdmitAsync("a", Move(rows[1]), Move(rows[0])));

        await SendAsync(Message("a", "after"));
        var taken = (await Database.TakeAsync([new(Key("a"), 10)], Now))[0];
        Assert.Equal(["before", "early", "late", "after"], taken.Select(row => row.Method));
        var moved = taken[2];
        Assert.Equal((rows[0].Id, WorkState.Queued, Now, Now, "late"), (moved.Id, moved.State, moved.Due, moved.ScheduledFor, moved.Label));
        Assert.Equal(("[1]", "{}"), (Text(moved.Body), Text(moved.Envelope)));
        Assert.False(await AdmitAsync("a", Move(rows[0])));

        static AdmissionChange Move(StoredMessage row) =>
            new(row.Name, row.State, Queued with { Due = row.Due, Envelope = Json("{}") }) { MovesToEnd = true };
    }

    [StoreFact]
    public async Task Admit_ConcurrentAdmissionsOfManyKeys_StoresOneForEachKey()
    {
        string[] keys = [.. Enumerable.Range(0, 100).Select(number => $"{number}")];
        await SendAsync([.. keys.Select(key => NewJob(key) with { Method = key })]);

        var lists = await Task.WhenAll(keys.Concat(keys).Select(key => ListAsync(key)));
        var rows = lists.Select(list => Assert.Single(list)).ToList();
        var stored = await Task.WhenAll(rows.Select(row => AdmitAsync(row.Method, new AdmissionChange(row.Name, WorkState.New, Queued))));

        Assert.Equal(keys.Concat(keys), rows.Select(row => row.Method));
        Assert.All(stored[..keys.Length].Zip(stored[keys.Length..]), pair => Assert.NotEqual(pair.First, pair.Second));
    }

    private static OutgoingMessage Message(string key, string method = "run") => new(Key(key), method, Json("[1]"));

    private static OutgoingMessage Job(string key, string method = "run") => Message(key, method) with { Kind = WorkKind.Job };

    private static OutgoingMessage NewJob(string key) => Job(key) with { NeedsAdmission = true };

    /// <summary>Returns an admitted delayed message, whose name is also its method.</summary>
    private static OutgoingMessage Delayed(string key, string name, DateTimeOffset due) => Message(key, name) with { Label = name, Due = due };

    private static OutgoingMessage Cancellation(string key, string method) =>
        new(Key(key), method, Json("{}")) { Kind = WorkKind.Cancellation, NeedsAdmission = true };

    private static AdmissionChange Delete(StoredMessage row) => new(row.Name, row.State, Update: null);

    private async Task SendAsync(params OutgoingMessage[] messages) =>
        Assert.Equal(CommitOutcome.Committed, (await Store.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), messages)], default)).Outcome);

    private Task<IReadOnlyList<StoredMessage>> ListAsync(string key, DateTimeOffset? dueBy = null) =>
        Store.BackgroundJobs.ListAsync(new(Key(key), dueBy), default);

    private Task<bool> AdmitAsync(string key, params AdmissionChange[] changes) =>
        Store.BackgroundJobs.AdmitAsync(new(Key(key), changes, Record: null), default);
}
