using Mesh.Storage.Queries;
using Mesh.Storage.Tests.Migration;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What operators do with every database.</summary>
public abstract class ArchiveContract : StoreTest
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);

    private protected ArchiveContract(TestDatabase database)
        : base(database)
    {
    }

    private IStateArchive Archive => Store.Archive;

    [StoreFact]
    public async Task WhatWasExportedIsTheSameAfterAnImportIntoAnEmptyStore()
    {
        await Store.CommitAsync(
            new KeyCommit
            {
                Before = await ClaimAsync("anna"),
                Shape = 7,
                State = Json("""{ "Name": "Ännä \u0000 𝄞", "Cents": 9007199254740993,  "Cents": 1.10 }"""),
                Reminders = Json("""{"expiry":{}}"""),
                Wake = Noon,
                Sent = [To("ben", 1), To("Ben", 2), To("ben", 3)],
            },
            default);
        await FailAsync(Key("ben"), (await WaitingAsync("ben"))[0].Name, due: null);
        await FailAsync(Key("Ben"), (await WaitingAsync("Ben"))[0].Name, due: Noon);
        var exported = await ExportAsync();

        Assert.Equal(["anna 1 7 {\"expiry\":{}}", "Ben -", "ben -"], exported.OfType<KeyItem>().Select(Shown)); // two have only messages
        Assert.Equal(
            ["ben {\"n\":1} 1 parked", "Ben {\"n\":2} 1 postponed", "ben {\"n\":3} 0 waiting"], exported.OfType<MessageItem>().Select(Shown));
        await Assert.ThrowsAsync<StoreRefusedException>(() => Archive.ImportAsync(exported, ImportMode.IntoEmpty));

        await Beside.QueryAsync("delete from mesh_state");
        await Beside.QueryAsync("delete from mesh_message");
        Assert.Empty(await Archive.ImportAsync(exported, ImportMode.IntoEmpty));

        var imported = await ExportAsync();
        Assert.Equal(exported.OfType<KeyItem>().OrderBy(item => item.Key).Select(Whole), imported.OfType<KeyItem>().Select(Whole));
        Assert.Equal(exported.OfType<MessageItem>().Select(Shown), imported.OfType<MessageItem>().Select(Shown));
    }

    [StoreFact]
    public async Task Import_RowWithEveryColumn_KeepsThem()
    {
        var row = new StoredMessage(0, "sync", Json("""{"a":"\u0000"}"""))
        {
            Id = Guid.NewGuid(),
            Kind = WorkKind.Job,
            State = WorkState.Retrying,
            Label = "nightly",
            ScheduledFor = Noon.AddYears(-1),
            Due = Noon,
            Failures = 40_000,
            Crashes = 2,
            IsRefused = true,
            IsRouted = true,
            Error = Json("""{"summary":"x"}"""),
            Envelope = Json("""{"own":true}"""),
        };

        await Archive.ImportAsync([new MessageItem(Key("ben"), row)], ImportMode.Add);

        var imported = Assert.Single((await ExportAsync()).OfType<MessageItem>()).Message;
        Assert.Equal((row.Id, LegacySamples.Describe(row)), (imported.Id, LegacySamples.Describe(imported)));
    }

    [StoreFact]
    public async Task Import_ExportOfTheWholeStore_RestoresTheInbox()
    {
        InboxItem[] sends =
        [
            new(Guid.NewGuid(), TimeSpan.FromDays(7), [To("ben", 1)]) { Methods = "deposit" },
            new(Guid.NewGuid(), TimeSpan.FromDays(1), [To("ben", 2)]),
        ];
        await Store.SendAsync(sends, default);
        await Store.SendAsync([sends[0]], default);
        InboxIdItem[] exported = [.. (await ExportAsync()).OfType<InboxIdItem>()];
        Assert.Equal(2, exported.Length);
        await Assert.AllAsync(exported, async item => Assert.Equal(await Store.Inbox.FindAsync(item.Id), item.Row));
        Assert.Empty((await ExportAsync(Key("ben").Service)).OfType<InboxIdItem>());

        await Beside.QueryAsync("delete from mesh_inbox");
        await Archive.ImportAsync(exported, ImportMode.Add);
        await Archive.ImportAsync(exported, ImportMode.Add);

        Assert.Equal(exported, (await ExportAsync()).OfType<InboxIdItem>());
        Assert.Empty((await Store.SendAsync(sends, default)).Stored);
    }

    [StoreFact]
    public async Task AnswersToWhatMessagesAndRemindersHaveCalledComeAlong()
    {
        var (charge, rent, fee, reminder, former) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var anna = await ClaimAsync("anna");
        await Store.CommitAsync(
            new KeyCommit
            {
                Before = anna,
                Reminders = Json($$$"""{"rent":{"id":"{{{reminder}}}"}}"""),
                Sent = [To("ben", 1), To("carl", 1) with { Id = former }], // the second one was a reminder
            },
            default);
        await Store.NoteReminderAsync(reminder, Key("anna"), $"{reminder}", default);
        await Store.NoteReminderAsync(former, Key("carl"), $"{former}", default);
        var message = (await WaitingAsync("ben"))[0];
        foreach (var (call, origin) in new[]
        {
            (charge, new CallOrigin(message.Seq, message.Id)), (rent, new CallOrigin(null, reminder)), (fee, new CallOrigin(null, former)),
        })
        {
            var reply = new StoredReply(call, long.MinValue, Json("\0ok")) { Origin = origin };
            await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("card"), Reply = reply }, default);
        }

        var exported = await ExportAsync();
        foreach (var table in new[] { "mesh_state", "mesh_message", "mesh_answer", "mesh_origin" })
        {
            await Beside.QueryAsync($"delete from {table}");
        }

        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("carl"), Sent = [To("ben", 2)] }, default); // takes a number
        await Archive.ImportAsync(exported.Where(item => item.Key != Key("card")), ImportMode.Add);
        for (var period = await Database.RemoveOldRepliesAsync(null); period < 4;)
        {
            period = await Database.RemoveOldRepliesAsync(period);
        }

        foreach (var call in new[] { charge, rent, fee })
        {
            var reply = await Store.FindReplyAsync(call, default);
            Assert.Equal((long.MinValue, "\0ok"), (reply!.Digest, Text(reply.Answer)));
        }
    }

    [StoreFact]
    public async Task AnExportIsOfOneMoment()
    {
        var before = Enumerable.Range(100, 600).Select(number => $"{number}").ToArray();
        foreach (var key in before)
        {
            await CommitAsync(await ClaimAsync(key), "\"before\"");
        }

        var states = new List<string?>();
        await foreach (var item in Archive.ExportAsync(null, null, long.MaxValue, default))
        {
            if (states.Count == 0)
            {
                await CommitAsync(await ClaimAsync("699"), "\"after\"");
                await CommitAsync(await ClaimAsync("700"), "\"after\"");
            }

            states.Add(Text(((KeyItem)item).Stored.State));
        }

        Assert.Equal(before.Select(_ => "\"before\""), states);
    }

    [StoreFact]
    public async Task AnExportCanBeOfOneServiceOrOneKey()
    {
        await SendAsync("anna", "ben");
        await CommitAsync(await ClaimAsync("ben"), "1");
        await Store.ClaimAsync(new DurableKey("cart", "ben"), default);

        Assert.Equal(["cart/ben"], (await ExportAsync("cart")).Select(item => $"{item.Key}"));
        Assert.Equal(["account/anna", "account/ben", "account/ben"], (await ExportAsync("account")).Select(item => $"{item.Key}"));
        Assert.Equal(["account/ben", "account/ben"], (await ExportAsync("account", "ben")).Select(item => $"{item.Key}"));
        Assert.Empty(await ExportAsync("account", "nobody"));
    }

    [StoreFact]
    public async Task AnImportTakesAKeyFromItsOwnerAndReplacesItsMessages()
    {
        var owner = await ClaimAsync("anna");
        Assert.Equal(CommitOutcome.Committed, await CommitAsync(owner, "1"));
        await SendAsync("ben", "anna");
        StoredItem[] items = [new KeyItem(Key("anna"), new(0, 0, Json("2"), null)), new KeyItem(Key("carl"), new(5, 0, Json("3"), null))];

        var refusal = await Assert.ThrowsAsync<StoreRefusedException>(() => Archive.ImportAsync(items, ImportMode.Add));
        Assert.Contains("account/anna already exists in the store", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(("1", null), (await ReadAsync("anna"), await ReadAsync("carl")));

        Assert.Equal([Key("anna")], await Archive.ImportAsync(items, ImportMode.Replace));

        Assert.Equal(("2", "3"), (await ReadAsync("anna"), await ReadAsync("carl")));
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(owner with { Version = 1 }, "4"));
        Assert.Empty(await WaitingAsync("anna"));
    }

    [StoreFact]
    public async Task AMessageThatIsThereIsNotImportedASecondTime()
    {
        await SendAsync("anna", "ben");
        var exported = await ExportAsync("account", "ben");

        var refusal = await Assert.ThrowsAsync<StoreRefusedException>(() => Archive.ImportAsync(exported, ImportMode.Add));

        Assert.Contains("message to account/ben", refusal.Message, StringComparison.Ordinal);
        Assert.Single(await WaitingAsync("ben"));
    }

    [StoreFact]
    public async Task TheStateOfAKeyIsDeletedWithoutItsMessages()
    {
        var owner = await ClaimAsync("ben");
        await CommitAsync(owner, "1");
        await SendAsync("anna", "ben");

        Assert.True(await Archive.ClearAsync(Key("ben")));

        Assert.Null(await ReadAsync("ben"));
        Assert.Single(await WaitingAsync("ben"));
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(owner with { Version = 1 }, "2")); // its owner loads it again
        Assert.False(await Archive.ClearAsync(Key("ben")));
    }

    [StoreFact]
    public async Task APageOfLargeMessagesHasNoMoreThanFitIntoAMegabyte()
    {
        var body = Json($"\"{new string('x', 400_000)}\"");
        await Store.CommitAsync(
            new KeyCommit { Before = await ClaimAsync("anna"), Sent = [.. Enumerable.Repeat(new OutgoingMessage(Key("ben"), "deposit", body), 4)] }, default);
        var messages = await ExportAsync("account", "ben");
        foreach (var message in messages.OfType<MessageItem>())
        {
            await FailAsync(message.Key, message.Message.Name, due: null);
        }

        Assert.Equal(2, (await Store.ListParkedAsync("account")).Count);
    }

    [StoreFact]
    public async Task WhatWaitsIsCounted()
    {
        await SendAsync("anna", "ben", "ben");
        await FailAsync(Key("ben"), (await WaitingAsync("ben"))[0].Name, due: null);
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("carl"), Reminders = Json("{}"), Wake = Noon }, default);

        Assert.True(await Store.Work!.CountBacklogsAsync(Noon) is [("account", Waiting: 1, Parked: 1, Late: 0)]);
        Assert.True(await Store.Work!.CountBacklogsAsync(Noon + TimeSpan.FromSeconds(10)) is [("account", Waiting: 1, Parked: 1, Late: 1)]);
        await Archive.PingAsync(default);
    }

    [StoreFact]
    public async Task CountAsync_WorkOfSeveralAges_ReturnsTheOldestThatIsNotParked()
    {
        var toCart = SentAgo("eva", 20) with { To = new("cart", "eva") };
        OutgoingMessage[] messages = [SentAgo("dora", 50), SentAgo("carl", 40), SentAgo("ben", 30), toCart];
        var commit = new KeyCommit { Before = await ClaimAsync("anna"), Sent = messages, Reminders = Json("{}"), Wake = Noon.AddHours(-1) };
        await Store.CommitAsync(commit, default);
        Assert.Equal(TimeSpan.FromSeconds(50), (await Store.Work!.CountBacklogsAsync(Noon))[0].MessageAge);

        await FailAsync(Key("dora"), (await WaitingAsync("dora"))[0].Name, due: null);
        await FailAsync(Key("carl"), (await WaitingAsync("carl"))[0].Name, due: Noon);

        Assert.Equal(
            [
                new Backlog("account", 2, 1, 1) { MessageAge = TimeSpan.FromSeconds(40), ReminderAge = TimeSpan.FromHours(1) },
                new Backlog("cart", 1, 0, 0) { MessageAge = TimeSpan.FromSeconds(20) },
            ],
            await Store.Work!.CountBacklogsAsync(Noon));

        static OutgoingMessage SentAgo(string key, int seconds) => To(key, 1) with { Id = Guid.CreateVersion7(Noon.AddSeconds(-seconds)) };
    }

    [StoreFact]
    public async Task CountAsync_MessageOfACommit_HasTheTimeOfTheCommit()
    {
        var before = TimeProvider.System.GetUtcNow().AddSeconds(-1);
        await SendAsync("anna", "ben");
        var later = TimeProvider.System.GetUtcNow().AddHours(1);

        Assert.InRange((await Store.Work!.CountBacklogsAsync(later))[0].MessageAge!.Value, TimeSpan.FromHours(1), later - before);
    }

    [StoreFact]
    public async Task CountAsync_RandomIdThatLooksLikeVersion7_HasNoAge()
    {
        var message = To("ben", 1) with { Id = Guid.Parse("f3a1c2d4-55e6-7abc-9def-0123456789ab") };
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Sent = [message] }, default);

        Assert.Null((await Store.Work!.CountBacklogsAsync(Noon))[0].MessageAge);
    }

    [StoreFact]
    public async Task ListKeysAsync_FromAKey_ReturnsTheNextKeysThatHoldSomething()
    {
        await ClaimAsync("ben");
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), State = Json("1") }, default);
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("carl"), State = Json("2") }, default);
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("dora"), Reminders = Json("{}"), Wake = Noon }, default);

        Assert.Equal(["1", "2"], (await Archive.ListKeysAsync(new("", ""), 2)).Select(item => Text(item.Stored.State)));
        Assert.Equal([Key("carl"), Key("dora")], (await Archive.ListKeysAsync(Key("ben"), 10)).Select(item => item.Key));
        Assert.Empty(await Archive.ListKeysAsync(new("account!", ""), 10));
    }

    [StoreFact]
    public async Task ABacklogHidesThatOfNoOtherService()
    {
        await Beside.QueryAsync($"""
            with recursive numbers(n) as (select 0 union all select n + 1 from numbers where n <= {Backlog.MaxCount})
            insert into mesh_message (service, key, method, args)
            select case n when 0 then 'cart' else 'account' end, 'ben', 'add', '1' from numbers
            """);

        var counts = await Store.Work!.CountBacklogsAsync(Noon);

        Assert.Equal([("account", Backlog.MaxCount), ("cart", 1L)], counts.Select(count => (count.Service, count.Waiting)));
    }

    private static OutgoingMessage To(string key, int number) => new(Key(key), "deposit", Json($"{{\"n\":{number}}}"));

    private static string Shown(StoredItem item) => item switch
    {
        KeyItem { Stored: { State: null, Reminders: null } } => $"{item.Key.Key} -",
        KeyItem { Stored: var stored } => $"{item.Key.Key} {stored.Version} {stored.Shape} {Text(stored.Reminders)}",
        MessageItem message => $"{item.Key.Key} {Text(message.Message.Body)} {message.Message.Failures} "
            + message.Message.State switch { WorkState.Failed => "parked", WorkState.Retrying => "postponed", _ => "waiting" },
        _ => "",
    };

    private static (DurableKey, long, int, string?, string?, DateTimeOffset?) Whole(KeyItem item) =>
        (item.Key, item.Stored.Version, item.Stored.Shape, Text(item.Stored.State), Text(item.Stored.Reminders), item.Stored.Wake);

    private async Task<List<StoredItem>> ExportAsync(string? service = null, string? key = null)
    {
        var items = new List<StoredItem>();
        await foreach (var item in Archive.ExportAsync(service, key, long.MaxValue, default))
        {
            items.Add(item);
        }

        return items;
    }

    private async Task SendAsync(string from, params string[] to) => await Store.CommitAsync(
        new KeyCommit { Before = await ClaimAsync(from), Sent = [.. to.Select((key, index) => To(key, index))] }, default);

    private Task<IReadOnlyList<StoredMessage>> WaitingAsync(string key) => TakeBatchAsync(Key(key));
}
