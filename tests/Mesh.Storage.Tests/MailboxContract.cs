using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>Messages that wait, and the search for keys that have something to do.</summary>
public abstract class MailboxContract : StoreTest
{
    private static readonly DateTimeOffset Now = new(2027, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private protected MailboxContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task MessagesComeInTheirOrderUntilTheyAreConsumed()
    {
        await SendAsync("ben", Bodies(20));

        var messages = await Store.TakeAsync(Key("ben"), default);

        Assert.Equal(Bodies(16), messages.Select(message => Text(message.Body)));
        Assert.All(messages, message => Assert.Equal("add 0", $"{message.Method} {message.Tries}"));
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("ben"), Consumed = [.. messages.Take(15).Select(one => one.Name)] }, default);
        Assert.Equal(["15", "16", "17", "18", "19"], await TakeAsync("ben"));

        if (await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.MessageOrder)))
        {
            Assert.Equal(["19", "18", "17", "16", "15"], await TakeAsync("ben"));
        }
    }

    [StoreFact]
    public async Task FindPostponed_MessageIsParkedOrNotDue_ReturnsItsNumber()
    {
        await SendAsync("ben", "1", "2");
        var first = (await Store.TakeAsync(Key("ben"), default))[0];
        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));

        await Store.PostponeAsync(Key("ben"), first.Name, 1, Now, default);
        Assert.Equal(first.Seq, await Store.FindPostponedAsync(Key("ben"), Now.AddMilliseconds(-1), default));
        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));

        await Store.PostponeAsync(Key("ben"), first.Name, 10, null, default);
        Assert.Equal(first.Seq, await Store.FindPostponedAsync(Key("ben"), Now.AddYears(1), default));
        Assert.Null(await Store.FindPostponedAsync(Key("carl"), Now, default));
    }

    [StoreFact]
    public async Task FindPostponed_MessageIsParkedAsForbidden_IgnoresIt()
    {
        await SendAsync("ben", "1");
        var first = (await Store.TakeAsync(Key("ben"), default))[0];

        await Store.PostponeAsync(Key("ben"), first.Name, MessageTries.Forbidden.Stored, null, default);

        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));
        Assert.Empty(await Store.TakeAsync(Key("ben"), default));
    }

    [StoreFact]
    public async Task ACommitWhoseMessageIsNotThereStoresNothing()
    {
        await SendAsync("ben", "1", "2");
        var messages = await Store.TakeAsync(Key("ben"), default);
        var ben = await ClaimAsync("ben");

        Assert.Equal(CommitOutcome.ClaimLost, await ConsumeAsync(ben, messages[0].Name, messages[1].Name with { Seq = messages[1].Seq + 1 }));
        Assert.True(await Store.IsCurrentAsync(ben, default));
        Assert.Equal(CommitOutcome.Committed, await ConsumeAsync(ben, messages[0].Name));
        Assert.Equal(CommitOutcome.ClaimLost, await ConsumeAsync(ben with { Version = 1 }, messages[0].Name));
        Assert.Equal(["2"], await TakeAsync("ben"));

        async Task<CommitOutcome> ConsumeAsync(KeyVersion key, params MessageName[] consumed) =>
            (await Store.CommitAsync(new KeyCommit { Before = key, State = Json("1"), Consumed = consumed }, default)).Outcome;
    }

    [StoreFact]
    public async Task AMessageIsKnownByItsReceiverAndItsIdSinceNumbersComeAgainAfterAFailover()
    {
        await SendAsync("ben", "1");
        await SendAsync("carl", "2");
        var (bens, carls) = ((await Store.TakeAsync(Key("ben"), default))[0], (await Store.TakeAsync(Key("carl"), default))[0]);
        Assert.NotEqual(bens.Id, carls.Id);
        var ben = await ClaimAsync("ben");
        MessageName[] lost = [carls.Name, bens.Name with { Id = Guid.NewGuid() }, bens.Name with { Id = null }]; // ben got them from the old primary
        foreach (var message in lost)
        {
            Assert.Equal(CommitOutcome.ClaimLost, await ConsumeAsync(message));
            await Store.PostponeAsync(Key("ben"), message, 10, null, default);
        }

        Assert.Equal("1 2", string.Join(' ', [.. await TakeAsync("ben"), .. await TakeAsync("carl")]));

        if (await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.MessageIds)))
        {
            Assert.Equal(CommitOutcome.Committed, await ConsumeAsync(carls.Name));
            Assert.Empty(await TakeAsync("carl"));
        }

        async Task<CommitOutcome> ConsumeAsync(MessageName message) =>
            (await Store.CommitAsync(new KeyCommit { Before = ben, State = Json("1"), Consumed = [message] }, default)).Outcome;
    }

    [StoreFact]
    public async Task TakeAsync_LargeBatchWasReleased_ASmallerBatchHasItsFirstMessages()
    {
        await SendAsync("ben", Bodies(50));
        var taken = await Store.TakeAsync(Key("ben"), default, limit: 40);
        Assert.Equal(Bodies(40), taken.Select(message => Text(message.Body)));

        var due = DateTimeOffset.UnixEpoch;
        foreach (var message in taken.Reverse())
        {
            await Store.PostponeAsync(Key("ben"), message.Name, 0, due = due.AddSeconds(1), default);
        }

        Assert.Equal(Bodies(MailboxBatch.FirstLimit), await TakeAsync("ben"));
    }

    [StoreFact]
    public async Task TakeAsync_LargeMessages_EndsWithTheMessageThatReaches256KiB()
    {
        var (small, large, quarter) = (Body(10), Body(300_000), Body(65_536));
        await SendAsync("ben", [small, large, quarter, quarter, quarter, quarter, quarter]);

        foreach (var expected in new[] { (2, false), (4, false), (1, true), (0, true) })
        {
            var messages = await Store.TakeAsync(Key("ben"), default);

            var bytes = messages.Sum(message => message.Body.Length);
            Assert.Equal(expected, (messages.Count, MailboxBatch.IsComplete(messages.Count, bytes, MailboxBatch.FirstLimit)));
            await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("ben"), Consumed = [.. messages.Select(one => one.Name)] }, default);
        }

        static string Body(int bytes) => $"\"{new string('x', bytes - 2)}\"";
    }

    [StoreFact]
    public async Task AMessageThatWasTakenHasAnUnknownEndUntilSomebodySaysHowItEnded()
    {
        await SendAsync("ben", "1", "2");
        var first = (await Store.TakeAsync(Key("ben"), default))[0];
        await Store.PostponeAsync(Key("ben"), first.Name, new MessageTries(Failures: 3, UnknownEnds: 0).Stored, Now, default);

        Assert.Equal(["1: 3", "2: -100"], Describe(await TakeAsync(Now)));
        Assert.Equal(["1: -97", "2: -100"], Describe(await TakeAsync(Now)));
        Assert.Equal(["1: -97", "2: -100"], Describe(await TakeAsync(Now)));
        Assert.Empty(await Store.TakeAsync(Key("nobody"), default));
    }

    [StoreFact]
    public async Task AMessageMayHaveBeenTriedBeforeItIsSent()
    {
        await SendAsync([new OutgoingMessage(Key("ben"), "add", Json("1")) { Tries = new MessageTries(1, 2).Stored }]);

        Assert.Equal(new MessageTries(1, 2), Assert.Single(await Store.TakeAsync(Key("ben"), default)).Tried);
    }

    [StoreFact]
    public async Task APostponedMessageStepsAsideUntilItIsDue()
    {
        await SendAsync("ben", "1", "2");
        var first = (await Store.TakeAsync(Key("ben"), default))[0];

        await Store.PostponeAsync(Key("ben"), first.Name, 1, Now, default);

        Assert.Equal(["2: -100"], Describe(await TakeAsync(Now.AddSeconds(-1))));
        Assert.Equal(["1: 1", "2: -100"], Describe(await TakeAsync(Now)));
        Assert.Empty(await FindDueAsync(Now.AddSeconds(-1)));
        Assert.Equal(["ben"], await FindDueAsync(Now));
    }

    [StoreFact]
    public async Task AParkedMessageWaitsForPeople()
    {
        await SendAsync("ben", "1");

        await Store.PostponeAsync(Key("ben"), (await Store.TakeAsync(Key("ben"), default))[0].Name, 10, null, default);

        Assert.Empty(await TakeAsync(DateTimeOffset.MaxValue));
        Assert.Empty(await FindDueAsync(DateTimeOffset.MaxValue));
        Assert.Empty((await Store.FindMailAsync("account", null, default)).Keys);
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    [StoreFact]
    public async Task MessagesAreCountedAsFarAsWantedAlsoThoseSetAside()
    {
        await SendAsync("ben", "1", "2", "3", "4");
        var messages = await Store.TakeAsync(Key("ben"), default);
        await Store.PostponeAsync(Key("ben"), messages[0].Name, 1, Now, default);
        await Store.PostponeAsync(Key("ben"), messages[1].Name, 10, null, default);

        Assert.Equal(4, await Store.CountMailAsync(Key("ben"), 10, default));
        Assert.Equal(3, await Store.CountMailAsync(Key("ben"), 3, default));
        Assert.Equal(0, await Store.CountMailAsync(Key("nobody"), 10, default));
    }

    [StoreFact]
    public async Task ListMail_WithPostponedAndParkedMessages_ReturnsTheOldestOfTheMethods()
    {
        string[] methods = ["start", "$on:a", "other", "start"];
        await SendAsync([.. methods.Select(method => new OutgoingMessage(Key("ben"), method, Json("1")))]);
        var messages = await Store.TakeAsync(Key("ben"), default);
        await Store.PostponeAsync(Key("ben"), messages[0].Name, 1, Now, default);
        await Store.PostponeAsync(Key("ben"), messages[1].Name, 10, null, default);

        MessageName[] starts = [messages[0].Name, messages[1].Name, messages[3].Name];
        Assert.Equal(starts, await Store.ListMailAsync(Key("ben"), ["start", "$on:a"], 10, default));
        Assert.Equal(starts.Take(2), await Store.ListMailAsync(Key("ben"), ["start", "$on:a"], 2, default));
        Assert.Equal(starts.Take(1), await Store.ListMailAsync(Key("ben"), ["start", "$on:a"], 10, before: starts[1].Seq, default));
        Assert.Empty(await Store.ListMailAsync(Key("nobody"), ["start"], 10, default));
    }

    [StoreFact]
    public async Task FindNewestMail_ManyMessages_ReturnsTheReadyOnesAmongTheLastThousand()
    {
        await SendAsync([.. Enumerable.Range(0, 1_100).Select(number => new OutgoingMessage(Key($"{number:D4}"), "add", Json("1")))]);
        await SendAsync([new OutgoingMessage(new DurableKey("account2", "x"), "add", Json("1"))]);
        await Store.PostponeAsync(Key("1099"), (await Store.TakeAsync(Key("1099"), default))[0].Name, 10, null, default);

        var found = await Store.FindNewestMailAsync("account", 0, default);

        Assert.Equal(Enumerable.Range(101, 998).Reverse().Select(number => Key($"{number:D4}")), found.Select(mail => mail.Key));
        Assert.Equal(found.Take(2), await Store.FindNewestMailAsync("account", found[2].First, default));
    }

    [StoreFact]
    public async Task KeysWithMailAreFoundInPages()
    {
        var keys = Enumerable.Range(0, 2_500).Select(number => $"{number:D4}").ToList();
        await SendAsync([.. keys.Append("0000").Append("").Select(key => new OutgoingMessage(Key(key), "add", Json("1")))]);
        await SendAsync([new OutgoingMessage(new DurableKey("account2", "x"), "add", Json("1"))]);

        var (found, pages) = (new List<WaitingMail>(), 0);
        for (string? from = null; pages == 0 || from is not null; pages++)
        {
            var page = await Store.FindMailAsync("account", from, default);
            found.AddRange(page.Keys);
            from = page.Next;
        }

        Assert.Equal(3, pages);
        Assert.Equal(keys.Prepend("").Select(Key), found.Select(mail => mail.Key));
        var first = Assert.Single(await Store.TakeAsync(Key("2499"), default));
        Assert.Equal(first.Seq, found[^1].First);
    }

    [StoreFact]
    public async Task WhatIsDueIsFoundInPagesSoThatStuckKeysBlockNobody()
    {
        const int Keys = 1_200;
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(async number => await Store.CommitAsync(
            new KeyCommit { Before = await ClaimAsync($"{number}"), Wake = Now.AddSeconds(number / 600) }, default)));
        await SendAsync("late", "1", "2");
        foreach (var message in await Store.TakeAsync(Key("late"), default))
        {
            await Store.PostponeAsync(Key("late"), message.Name, 1, Now.AddSeconds(2), default);
        }

        Assert.Equal(600, (await FindDueAsync(Now)).Count);
        var first = await Database.FindDueAsync("account", DuePlace.First, Now.AddSeconds(2));
        var second = await Database.FindDueAsync("account", first.Next!.Value, Now.AddSeconds(2));

        Assert.Equal(1_000, first.Keys.Count);
        Assert.Equal(Keys + 1, first.Keys.Concat(second.Keys).Distinct().Count());
        Assert.Equal(Key("late"), second.Keys[^1]);
        Assert.Null(second.Next);
        Assert.Empty((await Database.FindDueAsync("cart", DuePlace.First, Now.AddSeconds(2))).Keys);
    }

    [StoreFact]
    public async Task FindServices_ServicesWithDifferentWork_ReturnsThoseThatASearchWouldFind()
    {
        string[] services = ["due", "idle", "kept", "later", "mail", "parked", "postponed"];
        foreach (var (service, wake) in new[] { ("due", Now), ("kept", KeyWake.KeptActive), ("later", Now.AddSeconds(1)), ("other", Now) })
        {
            var key = new DurableKey(service, "a");
            var claimed = await Store.ClaimAsync(key, default);
            await Store.CommitAsync(new KeyCommit { Before = new(key, claimed.Claim, claimed.Stored.Version), Wake = wake }, default);
        }

        await SendAsync([.. services[4..].Append("other").Select(service => new OutgoingMessage(new(service, "a"), "add", Json("1")))]);
        foreach (var (service, due) in new (string, DateTimeOffset?)[] { ("parked", null), ("postponed", Now) })
        {
            var key = new DurableKey(service, "a");
            await Store.PostponeAsync(key, (await Store.TakeAsync(key, default))[0].Name, 1, due, default);
        }

        Assert.Equal(["due", "postponed"], (await Database.FindServicesWithDueWorkAsync(services, KeyWake.Earliest, Now)).Order());
        Assert.Equal(["mail"], await Store.FindServicesWithMailAsync(services, default));
        Assert.Equal(["kept"], await Store.FindServicesWithKeptKeysAsync(services, default));
    }

    [StoreFact]
    public async Task ManyMailboxesAreReadAtOnce()
    {
        var keys = Enumerable.Range(0, 200).Select(number => $"{number}").ToList();
        await SendAsync([.. keys.Select(key => new OutgoingMessage(Key(key), "add", Json(key)))]);

        var taken = await Task.WhenAll(keys.Select(key => Store.TakeAsync(Key(key), default)));

        Assert.Equal(keys, taken.Select(messages => Text(Assert.Single(messages).Body)));
        Assert.Equal(200L, await Beside.QueryAsync("select count(*) from mesh_message where tries = -100"));
    }

    /// <summary>PostgreSQL has separate statements for one message, for several messages, and for commits that also send.</summary>
    [StoreFact]
    public async Task Commit_ConsumesMessagesInEachForm_ChecksAndStoresTheSame()
    {
        foreach (var (key, count, sends) in new[] { ("one", 1, false), ("two", 2, false), ("sender", 1, true) })
        {
            await SendAsync(key, Bodies(count + 1));
            MessageName[] names = [.. (await Store.TakeAsync(Key(key), default)).Take(count).Select(message => message.Name)];
            var before = await ClaimAsync(key);
            var commit = new KeyCommit
            {
                Before = before,
                Shape = 7,
                State = Json("1"),
                Reminders = Json("2"),
                Wake = Now,
                Consumed = names,
                Sent = sends ? [new(Key("ben"), "add", Json("3"))] : [],
            };
            KeyCommit[] stale =
            [
                commit with { Before = before with { Claim = before.Claim + 1 } },
                commit with { Before = before with { Version = before.Version + 1 } },
                commit with { Before = await ClaimAsync("other") },
                commit with { Consumed = [names[0] with { Id = Guid.NewGuid() }, .. names[1..]] },
                commit with { Consumed = [names[0] with { Seq = -1 }, .. names[1..]] },
            ];
            foreach (var refused in stale)
            {
                Assert.Equal(CommitOutcome.ClaimLost, (await Store.CommitAsync(refused, default)).Outcome);
            }

            Assert.Equal(CommitOutcome.Committed, (await Store.CommitAsync(commit, default)).Outcome);

            var stored = await Store.ReadAsync(Key(key), default);
            Assert.Equal((1L, 7, "1", "2"), (stored.Version, stored.Shape, Text(stored.State), Text(stored.Reminders)));
            Assert.Equal(Now, stored.Wake);
            Assert.Equal([$"{count}"], await TakeAsync(key));
        }

        Assert.Equal(["3"], await TakeAsync("ben"));
    }

    [StoreFact]
    public async Task Commit_OneKeyOfAGroupHasLostItsClaim_KeepsOnlyThatKeysMessage()
    {
        var commits = new List<KeyCommit>();
        foreach (var key in new[] { "ben", "carl" })
        {
            await SendAsync(key, "1");
            commits.Add(new() { Before = await ClaimAsync(key), Consumed = [(await Store.TakeAsync(Key(key), default))[0].Name] });
        }

        await ClaimAsync("ben");
        commits.Add(new() { Before = await ClaimAsync("dora"), State = Json("2") });

        Assert.Equal([false, true, true], await Database.CommitAsync(commits));
        Assert.Equal(["1"], await TakeAsync("ben"));
        Assert.Empty(await TakeAsync("carl"));
        Assert.Equal("2", await ReadAsync("dora"));
    }

    private static string[] Bodies(int count) => [.. Enumerable.Range(0, count).Select(number => $"{number}")];

    private static IEnumerable<string> Describe(IEnumerable<StoredMessage> messages) =>
        messages.Select(message => $"{Text(message.Body)}: {message.Tries}");

    private Task SendAsync(string to, params string[] bodies) =>
        SendAsync([.. bodies.Select(body => new OutgoingMessage(Key(to), "add", Json(body)))]);

    private async Task SendAsync(IReadOnlyList<OutgoingMessage> messages) => Assert.Equal(
        new CommitResult(CommitOutcome.Committed),
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Sent = messages }, default));

    private async Task<IEnumerable<string?>> TakeAsync(string key) =>
        (await Store.TakeAsync(Key(key), default)).Select(message => Text(message.Body));

    private async Task<IReadOnlyList<StoredMessage>> TakeAsync(DateTimeOffset now) =>
        (await Database.TakeAsync([Key("ben")], now, [MailboxBatch.FirstLimit]))[0];

    private async Task<IReadOnlyList<string>> FindDueAsync(DateTimeOffset until) =>
        [.. (await Database.FindDueAsync("account", DuePlace.First, until)).Keys.Select(key => key.Key)];
}
