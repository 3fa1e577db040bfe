using Mesh.Storage.Queries;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What every store promises the operators who count, list and change messages and reminders.</summary>
public abstract class WorkContract : StoreTest
{
    private const string Service = "account";

    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private protected WorkContract(TestDatabase database)
        : base(database)
    {
    }

    private IWorkTables Work => Store.Work!;

    [StoreFact]
    public async Task Update_WithoutErrorAndEnvelope_KeepsBothAndReplacesTheOtherColumns()
    {
        var message = (await SendAsync("a", 1))[0];
        var first = new RowUpdate(WorkState.Running, 1, 1, Noon) { LeaseUntil = Noon, Error = Json("\"é\""), Envelope = Json("{ }") };

        await UpdateAsync(Key("a"), message.Name, first);
        await UpdateAsync(Key("a"), message.Name, new(WorkState.Failed, 2, 3, Due: null) { IsRefused = true });

        var row = Assert.Single(await Work.ReadAsync([message.Seq])).Message;
        Assert.True(row is { State: WorkState.Failed, Failures: 2, Crashes: 3, IsRefused: true, Due: null, LeaseUntil: null });
        Assert.Equal(("{}", "\"é\"", "{ }"), (Text(row.Body), Text(row.Error), Text(row.Envelope)));
    }

    [StoreFact]
    public async Task FindRoutedKeys_EachState_ReturnsTheKeysWhoseRoutedMessagesMayRun()
    {
        await SendAsync("ready", 2, isRouted: true);
        await SendAsync("other", 1);
        await PostponeAsync("postponed", await SendAsync("postponed", 1, isRouted: true), Noon);
        await PostponeAsync("parked", await SendAsync("parked", 1, isRouted: true), null);

        Assert.Equal(["postponed", "ready"], (await Work.FindRoutedKeysAsync(Service)).Order());
        Assert.Empty(await Work.FindRoutedKeysAsync("other"));
    }

    [StoreFact]
    public async Task Count_EachState_StopsAtTheLimit()
    {
        var messages = await SendAsync("a", 10);
        await PostponeAsync("a", messages[..1], Noon);
        await PostponeAsync("a", messages[1..3], Noon.AddSeconds(1));
        await PostponeAsync("a", messages[3..6], null);

        var expected = new MessageCounts(Queued: 5, Scheduled: 0, Leased: 0, Retrying: 2, Failed: 3)
        {
            OldestId = messages[0].Id,
            OldestRetryingId = messages[1].Id,
        };
        Assert.Equal(expected, await Work.CountAsync(Service, Noon, 100));
        Assert.Equal(expected with { OldestId = messages[7].Id }, await Work.CountAsync(Service, Noon, 100, messages[0].Seq, messages[6].Seq));
        Assert.Equal(
            new MessageCounts(2, 0, 0, 2, 2) { OldestId = messages[6].Id, OldestRetryingId = messages[0].Id, CountedUntil = Noon.AddSeconds(1) },
            await Work.CountAsync(Service, Noon.AddSeconds(-1), 2));
        Assert.Equal(new MessageCounts(0, 0, 0, 0, 0), await Work.CountAsync("other", Noon, 100));
        Assert.Equal([Service], await Work.ListServicesAsync());
    }

    [StoreFact]
    public async Task Count_Jobs_CountsEachRowOnce()
    {
        var (earlier, later) = (Noon.AddSeconds(-5), Noon.AddSeconds(30));
        await AddAsync(Job("due") with { Due = earlier });
        await AddAsync(Job("scheduled") with { Due = later });
        await AddAsync(Job("leased"), new(WorkState.Running, 0, 0, Due: null) { LeaseUntil = later });
        var failed = await AddAsync(Job("failed"), new(WorkState.Retrying, 1, 0, later));
        await AddAsync(Job("retry-later"), new(WorkState.Retrying, 0, 0, later));

        var expected = new MessageCounts(Queued: 1, Scheduled: 1, Leased: 1, Retrying: 2, Failed: 0)
        {
            OldestDelayedDue = earlier,
            OldestRetryingId = failed.Id,
        };
        Assert.Equal(expected, await Work.CountAsync(Service, Noon, 100));
        Assert.Equal(new Backlog(Service, 3, 0, 0) { MessageAge = Noon - earlier }, Assert.Single(await Work.CountBacklogsAsync(Noon)));

        var added = await AddAsync(Job("new") with { NeedsAdmission = true });
        await AddAsync(Job("new-and-delayed") with { NeedsAdmission = true, Due = later });
        await AddAsync(Job("new-and-due") with { NeedsAdmission = true, Due = Noon });
        Assert.Equal(expected with { Queued = 3, Scheduled = 2, OldestId = added.Id }, await Work.CountAsync(Service, Noon, 100));
    }

    [StoreFact]
    public async Task Find_RowsInEachState_ListsEachRowInItsPlace()
    {
        var lease = new RowUpdate(WorkState.Running, 0, 0, Due: null) { LeaseUntil = Noon };
        var (first, second) = (await AddAsync(Job("b"), lease), await AddAsync(Job("a"), lease));
        var (added, queued) = (await AddAsync(Job("a") with { NeedsAdmission = true }), await AddAsync(Job("a")));
        var (scheduled, failed) = (await AddAsync(Job("a") with { Due = Noon }), await AddAsync(Job("a"), new(WorkState.Failed, 1, 0, null)));
        var delayed = await AddAsync(Job("a") with { Due = Noon, NeedsAdmission = true });
        var moved = await AddAsync(Job("a"), new(WorkState.Queued, 0, 0, Noon));

        AssertPlaces([added, queued], await Work.FindReadyAsync(Service, "", 0, 10));
        AssertPlaces([first, second], await Work.FindLeasedAsync(Service, 0, 10));
        AssertPlaces([first], await Work.FindLeasedAsync(Service, 0, 1));
        AssertPlaces([second], await Work.FindLeasedAsync(Service, first.Seq, 10));
        AssertPlaces([failed], await Work.FindParkedAsync(Service, "", 10));
        AssertPlaces([scheduled, delayed, moved], (await Work.FindPostponedAsync(Service, DuePlace.First, Noon, 10)).OrderBy(place => place.Number));
        AssertPlaces([scheduled, failed, delayed, moved], (await Work.FindSetAsideAsync(Key("a"))).OrderBy(place => place.Number));

        static void AssertPlaces(StoredMessage[] expected, IEnumerable<MessagePlace> places) =>
            Assert.Equal(expected.Select(row => row.Seq), places.Select(place => place.Number));
    }

    [StoreFact]
    public async Task ListServices_ServiceHasOnlyANewRow_ReturnsTheService()
    {
        await AddAsync(Job("a") with { NeedsAdmission = true });

        Assert.Equal([Service], await Work.ListServicesAsync());
    }

    [StoreFact]
    public async Task Change_RowHasALease_ChangesNothing()
    {
        long[] numbers =
        [
            (await AddAsync(Job("a"), new(WorkState.Running, 0, 0, Due: null) { LeaseUntil = Noon })).Seq,
            (await AddAsync(Job("b"), new(WorkState.Queued, 0, 1, Due: null) { LeaseUntil = Noon })).Seq,
        ];

        foreach (var change in Enum.GetValues<MessageChange>())
        {
            Assert.Equal(0, await Work.ChangeAsync(Service, change, numbers, Noon.AddDays(1)));
        }
    }

    [StoreFact]
    public async Task RetryParked_RowsThatNeedAdmission_BecomeNewAndOtherRowsQueued()
    {
        var message = Job("a") with { Kind = WorkKind.Message, Due = Noon };
        (OutgoingMessage Row, bool IsRefused, WorkState State, DateTimeOffset? Due)[] cases =
        [
            (message, true, WorkState.Queued, null),
            (message with { Label = "named" }, false, WorkState.Queued, null),
            (message with { Label = "named" }, true, WorkState.New, Noon),
            (Job("b") with { Due = Noon }, false, WorkState.Queued, null),
            (Job("c") with { Due = Noon }, true, WorkState.New, Noon),
            (Job("d"), true, WorkState.New, null),
            (Job("e") with { Kind = WorkKind.Cancellation }, false, WorkState.New, null),
        ];
        foreach (var (sent, isRefused, state, due) in cases)
        {
            var failed = await AddAsync(sent, new(WorkState.Failed, 2, 3, Due: null) { IsRefused = isRefused, Error = Json("[1]") });

            Assert.Equal(1, await Work.ChangeAsync(Service, MessageChange.RetryParked, [failed.Seq], Noon.AddDays(-1)));

            var row = Assert.Single(await Work.ReadAsync([failed.Seq])).Message;
            Assert.Equal((state, due, 0, 0, false, "[1]"), (row.State, row.Due, row.Failures, row.Crashes, row.IsRefused, Text(row.Error)));
        }
    }

    [StoreFact]
    public async Task RunPostponed_ScheduledOrNewRow_MakesItDueAndKeepsItsOtherColumns()
    {
        foreach (var isNew in new[] { false, true })
        {
            var before = await AddAsync(Job($"{isNew}") with { Due = Noon.AddDays(1), NeedsAdmission = isNew });

            Assert.Equal(1, await Work.ChangeAsync(Service, MessageChange.RunPostponed, [before.Seq], Noon));

            var row = Assert.Single(await Work.ReadAsync([before.Seq])).Message;
            Assert.Equal((before.State, Noon, Noon.AddDays(1)), (row.State, row.Due, row.ScheduledFor));
        }
    }

    [StoreFact]
    public async Task Pages_SmallerThanAMailbox_ReturnEachMessageOnceAndInOrder()
    {
        var (a, b, c) = (await SendAsync("a", 15), await SendAsync("b", 3), await SendAsync("c", 12));
        foreach (var (key, messages) in new[] { ("a", a), ("b", b), ("c", c) })
        {
            var third = messages.Length / 3;
            await PostponeAsync(key, [.. Enumerable.Reverse(messages[..third])], null);
            await PostponeAsync(key, [.. Enumerable.Reverse(messages[third..(2 * third)])], Noon);
        }

        await AssertPagesAsync([.. a[..5], .. b[..1], .. c[..4]], (pages, after) => pages.ListParkedAsync(TextRange.All, after));
        await AssertPagesAsync(b[..1], (pages, after) => pages.ListParkedAsync(TextRange.WithPrefix("b"), after));
        await AssertPagesAsync([.. a[5..10], .. b[1..2], .. c[4..8]], (pages, after) => pages.ListPostponedAsync(null, Noon, Noon, after));
        await AssertPagesAsync(c[4..8], (pages, after) => pages.ListPostponedAsync("c", Noon, Noon, after));
        await AssertPagesAsync([.. a[10..], .. b[2..], .. c[8..]], (pages, after) => pages.ListReadyAsync(TextRange.All, after));
        await AssertPagesAsync(a[10..], (pages, after) => pages.ListReadyAsync(TextRange.Only("a"), after));
    }

    [StoreFact]
    public async Task Change_AllNumbers_ChangesOnlyTheMessagesThatQualify()
    {
        var messages = await SendAsync("a", 4); // the last message stays taken
        long[] numbers = [.. messages.Select(message => message.Seq)];
        await PostponeAsync("a", messages[..1], null);
        await PostponeAsync("a", messages[1..2], Noon.AddHours(1));
        await PostponeAsync("a", messages[2..3], Noon);

        Assert.Equal(0, await Work.ChangeAsync("other", MessageChange.DeleteBlocked, numbers, Noon));
        Assert.Equal(1, await ChangeAsync(MessageChange.DeleteQueued));
        Assert.Equal(1, await ChangeAsync(MessageChange.RunPostponed));
        Assert.Equal(0, await ChangeAsync(MessageChange.DeletePostponed));
        Assert.Equal(1, await ChangeAsync(MessageChange.RetryParked));
        Assert.Equal(0, await ChangeAsync(MessageChange.DeleteParked));
        Assert.Equal(
            [numbers[0], numbers[1], numbers[3]], (await Database.TakeAsync([new(Key("a"), 16)], Noon))[0].Select(taken => taken.Seq));
        Assert.Equal(0, await ChangeAsync(MessageChange.DeleteQueued));

        await PostponeAsync("a", messages[..1], null);
        await PostponeAsync("a", messages[1..2], Noon.AddHours(1));
        Assert.Equal(1, await ChangeAsync(MessageChange.DeleteBlocked));
        Assert.Equal(1, await ChangeAsync(MessageChange.DeleteParked));
        Assert.Equal(1, await ChangeAsync(MessageChange.DeletePostponed));
        Assert.Empty(await Work.ReadAsync(numbers));

        Task<int> ChangeAsync(MessageChange change) => Work.ChangeAsync(Service, change, numbers, Noon);
    }

    [StoreFact]
    public async Task ReadReminders_FromAPlace_ReturnsKeysByWakeTime()
    {
        foreach (var (key, wake) in new[] { ("a", Noon.AddDays(1)), ("b", Noon), ("c", Noon), ("d", KeyWake.KeptActive) })
        {
            await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync(key), Reminders = Json($"\"{key}\""), Wake = wake }, default);
        }

        var first = await Work.ReadRemindersAsync(Service, new(KeyWake.KeptActive, ""), 2);
        var rest = await Work.ReadRemindersAsync(Service, new(Noon, "c"), 10);

        Assert.Equal([new(KeyWake.KeptActive, "d"), new DuePlace(Noon, "b")], first.Select(row => row.Place));
        Assert.Equal(["\"c\"", "\"a\""], rest.Select(row => Text(row.Reminders)));
        Assert.Equal(1, await Work.CountWakesAsync(Service, new(Noon, "c"), Noon, 10));
        Assert.Equal(2, await Work.CountWakesAsync(Service, new(KeyWake.Earliest, ""), Noon.AddYears(100), 2));
    }

    [StoreFact]
    public async Task ListRunKeys_AmongChildrenAndOtherKeys_ReturnsTheLastRunsOfAllTables()
    {
        const string Prefix = "é[%/sweep/", Instance = $"{Prefix}2030-01-04T00:00:00Z", Ready = $"{Prefix}2030-01-03T00:00:00Z";
        const string Parked = $"{Prefix}2030-01-02T00:00:00Z", Ended = $"{Prefix}2030-01-01T00:00:00Z";
        var manual = $"{Instance}/manual-{Guid.NewGuid():N}";
        string[] others = [$"{Instance}/ship/1", $"{Instance}/manual-check/1", $"{manual}/ship/1", $"{Prefix}9", "sweep/2031-01-01T00:00:00Z"];
        foreach (var key in others.Append(Instance).Append(manual))
        {
            await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync(key), State = Json("1") }, default);
        }

        await ClaimAsync($"{Prefix}2030-01-05T00:00:00Z"); // a row without state
        await SendAsync(manual, 6);
        await SendAsync(Ready, 1);
        await PostponeAsync(Parked, await SendAsync(Parked, 1), null);
        var message = (await SendAsync(Ended, 1))[0];
        await Database.Jobs.EndAsync([new(Key(Ended), message.Name, new("add", "succeeded", 1, Noon, Noon, Noon, Noon.AddDays(1)))]);

        Assert.Equal([manual, Instance, Ready, Parked, Ended], await Database.Jobs.ListRunKeysAsync(new(Service, Prefix, 5)));
        Assert.Equal([manual, Instance], await Database.Jobs.ListRunKeysAsync(new(Service, Prefix, 2)));
        Assert.Empty(await Database.Jobs.ListRunKeysAsync(new("other", Prefix, 5)));
    }

    private static OutgoingMessage Job(string key) => new(Key(key), "add", Json("{}")) { Kind = WorkKind.Job };

    /// <summary>Sends a row, changes it, and returns it as it was sent.</summary>
    private async Task<StoredMessage> AddAsync(OutgoingMessage sent, RowUpdate? update = null)
    {
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("sender"), Sent = [sent] }, default);
        var seq = (long)(await Beside.QueryAsync("select max(seq) from mesh_message"))!;
        var row = Assert.Single(await Work.ReadAsync([seq])).Message;
        if (update is not null)
        {
            await UpdateAsync(sent.To, row.Name, update.Value);
        }

        return row;
    }

    private async Task AssertPagesAsync(StoredMessage[] expected, Func<MessagePages, MessagePlace?, Task<IReadOnlyList<MessagePlace>>> list)
    {
        var (pages, found) = (new MessagePages(Work, Service, limit: 3), new List<MessagePlace>());
        while (await list(pages, found.LastOrDefault()) is { Count: > 0 } page)
        {
            Assert.InRange(page.Count, 1, 3);
            found.AddRange(page);
        }

        Assert.Equal(expected.Select(message => message.Seq), found.Select(place => place.Number));
    }

    /// <summary>Sends messages, and takes them.</summary>
    private async Task<StoredMessage[]> SendAsync(string key, int count, bool isRouted = false)
    {
        var sent = Enumerable.Range(0, count).Select(_ => new OutgoingMessage(Key(key), "add", Json("{}")) { IsRouted = isRouted });
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("sender"), Sent = [.. sent] }, default);
        return [.. (await Database.TakeAsync([new(Key(key), count)], Noon))[0]];
    }

    private async Task PostponeAsync(string key, StoredMessage[] messages, DateTimeOffset? due)
    {
        foreach (var message in messages)
        {
            await FailAsync(Key(key), message.Name, due);
        }
    }
}
