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
        await Store.PostponeAsync(Key("ben"), (await WaitingAsync("ben"))[0].Name, 10, null, default);
        await Store.PostponeAsync(Key("Ben"), (await WaitingAsync("Ben"))[0].Name, 3, Noon, default);
        var exported = await ExportAsync();

        Assert.Equal(["anna 1 7 {\"expiry\":{}}", "Ben -", "ben -"], exported.OfType<KeyItem>().Select(Shown)); // two have only messages
        Assert.Equal(
            ["ben {\"n\":1} 10 parked", "Ben {\"n\":2} 3 postponed", "ben {\"n\":3} 0 waiting"], exported.OfType<MessageItem>().Select(Shown));
        await Assert.ThrowsAsync<StoreRefusedException>(() => Archive.ImportAsync(exported, ImportMode.IntoEmpty));

        await Beside.QueryAsync("delete from mesh_state");
        await Beside.QueryAsync("delete from mesh_message");
        Assert.Empty(await Archive.ImportAsync(exported, ImportMode.IntoEmpty));

        var imported = await ExportAsync();
        Assert.Equal(exported.OfType<KeyItem>().OrderBy(item => item.Key).Select(Whole), imported.OfType<KeyItem>().Select(Whole));
        Assert.Equal(exported.OfType<MessageItem>().Select(Shown), imported.OfType<MessageItem>().Select(Shown));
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
    public async Task ParkedMessagesAreListedTriedAgainAndDropped()
    {
        await SendAsync("anna", "ben", "ben", "carl", "carl");
        var (ben, carl) = (await WaitingAsync("ben"), await WaitingAsync("carl"));
        await Store.PostponeAsync(Key("ben"), ben[0].Name, 10, null, default);
        await Store.PostponeAsync(Key("ben"), ben[1].Name, 10, null, default);
        await Store.PostponeAsync(Key("carl"), carl[0].Name, 10, null, default);

        Assert.Equal([ben[0].Seq, ben[1].Seq, carl[0].Seq], (await Archive.ListParkedAsync(null, 0, 10)).Select(one => one.Message.Seq));
        Assert.Equal([ben[1].Seq], (await Archive.ListParkedAsync("account", ben[0].Seq, 1)).Select(one => one.Message.Seq));
        Assert.Empty(await Archive.ListParkedAsync("cart", 0, 10));

        Assert.False(await Archive.DropAsync(carl[1].Seq)); // waits for its turn
        Assert.True(await Archive.DropAsync(carl[0].Seq));
        Assert.Equal(1, await Archive.RetryAsync(null, ben[0].Seq));
        Assert.Equal(0, await Archive.RetryAsync("cart", null));
        Assert.Equal(1, await Archive.RetryAsync("account", null));

        Assert.Equal([(ben[0].Seq, 0), (ben[1].Seq, 0)], (await WaitingAsync("ben")).Select(message => (message.Seq, message.Tries)));
        Assert.Empty(await Archive.ListParkedAsync(null, 0, 10));
    }

    [StoreFact]
    public async Task Parked_WithAFilter_IgnoresOtherAndPostponedMessages()
    {
        await SendAsync("anna", "ben", "ben", "ben", "benno", "carl");
        var messages = (await ExportAsync("account", null)).OfType<MessageItem>().ToArray();
        var numbers = Array.ConvertAll(messages, message => message.Message.Seq);
        foreach (var (index, message) in messages.Index().Skip(1))
        {
            await Store.PostponeAsync(message.Key, message.Message.Name, 3, index == 1 ? Noon : null, default);
        }

        Assert.Equal(numbers[2..3], await FindAsync(new("account") { Keys = TextRange.Only("ben") }));
        Assert.Equal(numbers[2..4], await FindAsync(new("account") { Keys = TextRange.WithPrefix("ben") }));
        Assert.Equal(numbers[2..], await FindAsync(new("account") { Methods = ["other", messages[0].Message.Method] }));
        Assert.Empty(await FindAsync(new("account") { Methods = ["other"] }));
        Assert.Equal(numbers[2..], await FindAsync(new("account") { MethodPrefixes = ["other", messages[0].Message.Method[..2]] }));
        Assert.Empty(await FindAsync(new("account") { MethodPrefixes = ["%"] }));
        Assert.Equal((1, 2), (await Archive.Parked.RetryAsync(numbers[..3]), await Archive.Parked.DropAsync(numbers)));

        ValueTask<List<long>> FindAsync(ParkedFilter filter) => Archive.Parked.FindAsync(filter, 10, default).ToListAsync();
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
            await Store.PostponeAsync(message.Key, message.Message.Name, 10, null, default);
        }

        Assert.Equal(2, (await Archive.ListParkedAsync(null, 0, 10)).Count);
    }

    [StoreFact]
    public async Task WhatWaitsIsCounted()
    {
        await SendAsync("anna", "ben", "ben");
        await Store.PostponeAsync(Key("ben"), (await WaitingAsync("ben"))[0].Name, 10, null, default);
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("carl"), Reminders = Json("{}"), Wake = Noon }, default);

        Assert.True(await Archive.CountAsync(Noon) is [("account", Waiting: 1, Parked: 1, Late: 0)]);
        Assert.True(await Archive.CountAsync(Noon + TimeSpan.FromSeconds(10)) is [("account", Waiting: 1, Parked: 1, Late: 1)]);
        await Archive.PingAsync(default);
    }

    [StoreFact]
    public async Task CountAsync_WorkOfSeveralAges_ReturnsTheOldestThatIsNotParked()
    {
        var toCart = SentAgo("eva", 20) with { To = new("cart", "eva") };
        OutgoingMessage[] messages = [SentAgo("dora", 50), SentAgo("carl", 40), SentAgo("ben", 30), toCart];
        var commit = new KeyCommit { Before = await ClaimAsync("anna"), Sent = messages, Reminders = Json("{}"), Wake = Noon.AddHours(-1) };
        await Store.CommitAsync(commit, default);
        Assert.Equal(TimeSpan.FromSeconds(50), (await Archive.CountAsync(Noon))[0].MessageAge);

        await Store.PostponeAsync(Key("dora"), (await WaitingAsync("dora"))[0].Name, 10, null, default);
        await Store.PostponeAsync(Key("carl"), (await WaitingAsync("carl"))[0].Name, 1, Noon.AddHours(1), default);

        Assert.Equal(
            [
                new Backlog("account", 2, 1, 1) { MessageAge = TimeSpan.FromSeconds(40), ReminderAge = TimeSpan.FromHours(1) },
                new Backlog("cart", 1, 0, 0) { MessageAge = TimeSpan.FromSeconds(20) },
            ],
            await Archive.CountAsync(Noon));

        static OutgoingMessage SentAgo(string key, int seconds) => To(key, 1) with { Id = Guid.CreateVersion7(Noon.AddSeconds(-seconds)) };
    }

    [StoreFact]
    public async Task CountAsync_MessageOfACommit_HasTheTimeOfTheCommit()
    {
        var before = TimeProvider.System.GetUtcNow().AddSeconds(-1);
        await SendAsync("anna", "ben");
        var later = TimeProvider.System.GetUtcNow().AddHours(1);

        Assert.InRange((await Archive.CountAsync(later))[0].MessageAge!.Value, TimeSpan.FromHours(1), later - before);
    }

    [StoreFact]
    public async Task CountAsync_RandomIdThatLooksLikeVersion7_HasNoAge()
    {
        var message = To("ben", 1) with { Id = Guid.Parse("f3a1c2d4-55e6-7abc-9def-0123456789ab") };
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Sent = [message] }, default);

        Assert.Null((await Archive.CountAsync(Noon))[0].MessageAge);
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
            insert into mesh_message (service, key, method, body)
            select case n when 0 then 'cart' else 'account' end, 'ben', 'add', '1' from numbers
            """);

        var counts = await Archive.CountAsync(Noon);

        Assert.Equal([("account", Backlog.MaxCount), ("cart", 1L)], counts.Select(count => (count.Service, count.Waiting)));
    }

    private static OutgoingMessage To(string key, int number) => new(Key(key), "deposit", Json($"{{\"n\":{number}}}"));

    private static string Shown(StoredItem item) => item switch
    {
        KeyItem { Stored: { State: null, Reminders: null } } => $"{item.Key.Key} -",
        KeyItem { Stored: var stored } => $"{item.Key.Key} {stored.Version} {stored.Shape} {Text(stored.Reminders)}",
        MessageItem message => $"{item.Key.Key} {Text(message.Message.Body)} {message.Message.Tried.Failures} "
            + (message.IsParked ? "parked" : message.Due is null ? "waiting" : "postponed"),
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

    private Task<IReadOnlyList<StoredMessage>> WaitingAsync(string key) => Store.TakeAsync(Key(key), default);
}
