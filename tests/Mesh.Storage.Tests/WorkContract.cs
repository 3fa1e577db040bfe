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
    public async Task Postpone_WithABody_ReplacesTheBodyUntilTheNextBody()
    {
        var message = (await SendAsync("a", 1))[0];

        await Database.PostponeAsync(Key("a"), message.Name, 1, Noon, Json("""{"é":2}"""));
        await Database.PostponeAsync(Key("a"), message.Name, 2, null);

        var stored = Assert.Single(await Work.ReadAsync([message.Seq]));
        Assert.Equal(("""{"é":2}""", true), (Text(stored.Message.Body), stored.IsParked));
    }

    [StoreFact]
    public async Task FindKeys_EachState_ReturnsTheKeysWhoseMessagesWithThePrefixMayRun()
    {
        await SendAsync("ready", 2, "v2:route:add");
        await SendAsync("other", 1, "v2:add");
        await PostponeAsync("postponed", await SendAsync("postponed", 1, "v2:route:add"), Noon);
        await PostponeAsync("parked", await SendAsync("parked", 1, "v2:route:add"), null);

        Assert.Equal(["postponed", "ready"], (await Work.FindKeysAsync(Service, "v2:route:")).Order());
        Assert.Empty(await Work.FindKeysAsync("other", "v2:route:"));
    }

    [StoreFact]
    public async Task Count_EachState_StopsAtTheLimit()
    {
        var messages = await SendAsync("a", 10);
        await PostponeAsync("a", messages[..1], Noon);
        await PostponeAsync("a", messages[1..3], Noon.AddSeconds(1));
        await PostponeAsync("a", messages[3..6], null);

        Assert.Equal(new MessageCounts(4, 1, 2, 3, messages[0].Id), await Work.CountAsync(Service, Noon, 100));
        Assert.Equal(new MessageCounts(4, 1, 2, 3, messages[7].Id), await Work.CountAsync(Service, Noon, 100, messages[0].Seq, messages[6].Seq));
        Assert.Equal(
            new MessageCounts(2, 0, 2, 2, messages[6].Id) { CountedUntil = Noon.AddSeconds(1) }, await Work.CountAsync(Service, Noon.AddSeconds(-1), 2));
        Assert.Equal(new MessageCounts(0, 0, 0, 0, null), await Work.CountAsync("other", Noon, 100));
        Assert.Equal([Service], await Work.ListServicesAsync());
    }

    [StoreFact]
    public async Task Count_PostponedJobs_SeparatesScheduledLeasedAndRetrying()
    {
        var (earlier, later) = (Noon.AddSeconds(-5), Noon.AddSeconds(30));
        (string Key, int Tries, DateTimeOffset Due, string Body)[] jobs =
        [
            ("due", 0, earlier, "{}"), ("scheduled", 0, later, "{}"), ("leased", -100, later, "{}"), ("failed", 1, later, "{}"),
            ("retry-later", 0, later, """{"$error":{}}"""),
        ];
        foreach (var job in jobs)
        {
            var message = (await SendAsync(job.Key, 1, JobRows.DeferredMethod))[0];
            await Database.PostponeAsync(Key(job.Key), message.Name, job.Tries, job.Due, Json(job.Body));
            Assert.Equal(message.Seq, await Work.FindFirstAsync(Key(job.Key)));
        }

        Assert.Null(await Work.FindFirstAsync(Key("none")));
        Assert.Equal(
            new MessageCounts(0, 1, 4, 0, null) { Scheduled = 1, Leased = 1, OldestJobDue = earlier }, await Work.CountAsync(Service, Noon, 100));
        if (Store.HasArchive)
        {
            Assert.Equal(new Backlog(Service, 3, 0, 0) { MessageAge = Noon - earlier }, Assert.Single(await Store.Archive.CountAsync(Noon)));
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
            [numbers[0], numbers[1], numbers[3]], (await Database.TakeAsync([Key("a")], Noon, [16]))[0].Select(taken => taken.Seq));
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
    private async Task<StoredMessage[]> SendAsync(string key, int count, string method = "add")
    {
        var sent = Enumerable.Range(0, count).Select(_ => new OutgoingMessage(Key(key), method, Json("{}")) { Id = Guid.NewGuid() });
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("sender"), Sent = [.. sent] }, default);
        return [.. (await Database.TakeAsync([Key(key)], Noon, [count]))[0]];
    }

    private async Task PostponeAsync(string key, StoredMessage[] messages, DateTimeOffset? due)
    {
        foreach (var message in messages)
        {
            await Database.PostponeAsync(Key(key), message.Name, 1, due);
        }
    }
}
