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

        var messages = await TakeBatchAsync(Key("ben"));

        Assert.Equal(Bodies(16), messages.Select(message => Text(message.Body)));
        Assert.All(messages, message => Assert.Equal("add Queued", $"{message.Method} {message.State}"));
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
        var first = (await TakeBatchAsync(Key("ben")))[0];
        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));

        await FailAsync(Key("ben"), first.Name, Now);
        Assert.Equal(first.Seq, await Store.FindPostponedAsync(Key("ben"), Now.AddMilliseconds(-1), default));
        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));

        await FailAsync(Key("ben"), first.Name, null);
        Assert.Equal(first.Seq, await Store.FindPostponedAsync(Key("ben"), Now.AddYears(1), default));
        Assert.Null(await Store.FindPostponedAsync(Key("carl"), Now, default));
    }

    [StoreFact]
    public async Task FindPostponed_RowsThatBlockNoMailbox_IgnoresThem()
    {
        var message = new OutgoingMessage(Key("ben"), "add", Json("1"));
        var job = message with { Kind = WorkKind.Job };
        await SendAsync([message, job, job, message with { Kind = WorkKind.Cancellation }]);
        var rows = await TakeBatchAsync(Key("ben"));
        await SendAsync([message with { Due = Now.AddDays(1) }, message with { Due = Now.AddDays(1), NeedsAdmission = true }]);

        await UpdateAsync(Key("ben"), rows[0].Name, new(WorkState.Failed, 1, 0, Due: null) { IsRefused = true });
        await FailAsync(Key("ben"), rows[1].Name, null);
        await FailAsync(Key("ben"), rows[2].Name, Now.AddDays(1));
        await FailAsync(Key("ben"), rows[3].Name, null);

        Assert.Null(await Store.FindPostponedAsync(Key("ben"), Now, default));
        Assert.Empty(await TakeAsync(Now));
    }

    [StoreFact]
    public async Task ACommitWhoseMessageIsNotThereStoresNothing()
    {
        await SendAsync("ben", "1", "2");
        var messages = await TakeBatchAsync(Key("ben"));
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
        var (bens, carls) = ((await TakeBatchAsync(Key("ben")))[0], (await TakeBatchAsync(Key("carl")))[0]);
        Assert.NotEqual(bens.Id, carls.Id);
        var ben = await ClaimAsync("ben");
        MessageName[] lost = [carls.Name, bens.Name with { Id = Guid.NewGuid() }, bens.Name with { Id = null }]; // ben got them from the old primary
        foreach (var message in lost)
        {
            Assert.Equal(CommitOutcome.ClaimLost, await ConsumeAsync(message));
            await FailAsync(Key("ben"), message, null);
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
        var taken = await Store.TakeAsync(new(Key("ben"), Limit: 40), default);
        Assert.Equal(Bodies(40), taken.Select(message => Text(message.Body)));

        var due = DateTimeOffset.UnixEpoch;
        foreach (var message in taken.Reverse())
        {
            await FailAsync(Key("ben"), message.Name, due = due.AddSeconds(1));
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
            var messages = await TakeBatchAsync(Key("ben"));

            var bytes = messages.Sum(message => message.Body.Length);
            Assert.Equal(expected, (messages.Count, MailboxBatch.IsComplete(messages.Count, bytes, MailboxBatch.FirstLimit)));
            await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("ben"), Consumed = [.. messages.Select(one => one.Name)] }, default);
        }

        static string Body(int bytes) => $"\"{new string('x', bytes - 2)}\"";
    }

    [StoreFact]
    public async Task Take_IsRepeated_ReturnsRowsAsTheyWereAndKeepsTheirDueTimes()
    {
        await SendAsync("ben", "1", "2");
        var first = (await TakeBatchAsync(Key("ben")))[0];
        await UpdateAsync(Key("ben"), first.Name, new(WorkState.Retrying, Failures: 3, Crashes: 0, Now));

        Assert.Equal(["1: Retrying", "2: Running"], Describe(await TakeAsync(Now)));

        var again = await TakeAsync(Now);
        Assert.Equal(["1: Running", "2: Running"], Describe(again));
        Assert.Equal((3, 0, Now), (again[0].Failures, again[0].Crashes, again[0].Due));
        Assert.Empty(await TakeBatchAsync(Key("nobody")));
    }

    [StoreFact]
    public async Task Take_CrashedRowOrScheduledMessage_KeepsItsState()
    {
        await SendAsync(
        [
            new(Key("ben"), "add", Json("1")) { Earlier = new(0, Crashes: 1, null) },
            new(Key("ben"), "add", Json("2")) { Due = Now },
            new(Key("ben"), "add", Json("3")) { Due = Now, Kind = WorkKind.Job },
        ]);

        Assert.Equal(["1: Queued"], Describe(await TakeAsync(Now.AddMilliseconds(-1))));
        Assert.Equal(["1: Queued", "2: Scheduled", "3: Scheduled"], Describe(await TakeAsync(Now)));
        Assert.Equal(["1: Queued", "2: Scheduled", "3: Running"], Describe(await TakeAsync(Now)));
    }

    [StoreFact]
    public async Task Take_NewOrLeasedRows_DoNotUseUpTheLimit()
    {
        await SendAsync("ben", "1");
        await UpdateAsync(Key("ben"), (await TakeAsync(Now))[0].Name, new(WorkState.Queued, 0, 0, Due: null) { LeaseUntil = Now.AddDays(-1) });
        var isNew = new OutgoingMessage(Key("ben"), "add", Json("2")) { NeedsAdmission = true };
        await SendAsync([isNew, isNew with { Due = Now }, new(Key("ben"), "add", Json("3"))]);

        Assert.Equal(["3: Queued"], Describe((await Database.TakeAsync([new(Key("ben"), Limit: 1)], Now))[0]));
    }

    [StoreFact]
    public async Task Take_SkipsJobs_LeavesTheJobsOfThatMailboxUnchanged()
    {
        foreach (var key in new[] { Key("ben"), Key("carl") })
        {
            var job = new OutgoingMessage(key, "add", Json("1")) { Kind = WorkKind.Job };
            await SendAsync([job, job with { Body = Json("2"), Due = Now }, new(key, "add", Json("3"))]);
        }

        var taken = await Database.TakeAsync([new(Key("ben"), Limit: 1, SkipsJobs: true), new(Key("carl"), Limit: 2)], Now);

        Assert.Equal(["3: Queued"], Describe(taken[0]));
        Assert.Equal(["1: Queued", "2: Scheduled"], Describe(taken[1]));
        Assert.Equal(["1: Queued", "2: Scheduled", "3: Running"], Describe(await TakeAsync(Now)));
    }

    [StoreFact]
    public async Task Commit_MessageWithEveryColumn_StoresEachColumnUnchanged()
    {
        const string Unusual = """{"é": "\u0000" }""";
        var sent = new OutgoingMessage(Key("ben"), "add", Json(Unusual))
        {
            Id = Guid.NewGuid(),
            Label = "zoë",
            Due = Now,
            Envelope = Json($$"""{"context":{{Unusual}}}"""),
            IsRouted = true,
            Earlier = new(Failures: 1, Crashes: 2, Json($"[{Unusual}]")),
        };
        await SendAsync([sent]);

        var row = Assert.Single(await TakeAsync(Now));

        var expected = new StoredMessage(row.Seq, "add", row.Body)
        {
            Id = sent.Id,
            State = WorkState.Scheduled,
            Label = "zoë",
            ScheduledFor = Now,
            Due = Now,
            Failures = 1,
            Crashes = 2,
            IsRouted = true,
        };
        Assert.Equal(expected, row with { Error = null, Envelope = null });
        Assert.Equal([sent.Body, sent.Envelope, sent.Earlier.Error], new[] { row.Body, row.Envelope, row.Error });
    }

    [StoreFact]
    public async Task APostponedMessageStepsAsideUntilItIsDue()
    {
        await SendAsync("ben", "1", "2");
        var first = (await TakeBatchAsync(Key("ben")))[0];

        await FailAsync(Key("ben"), first.Name, Now);

        Assert.Equal(["2: Running"], Describe(await TakeAsync(Now.AddSeconds(-1))));
        Assert.Equal(["1: Retrying", "2: Running"], Describe(await TakeAsync(Now)));
        Assert.Empty(await FindDueAsync(Now.AddSeconds(-1)));
        Assert.Equal(["ben"], await FindDueAsync(Now));
    }

    [StoreFact]
    public async Task AParkedMessageWaitsForPeople()
    {
        await SendAsync("ben", "1");

        await FailAsync(Key("ben"), (await TakeBatchAsync(Key("ben")))[0].Name, null);

        Assert.Empty(await TakeAsync(DateTimeOffset.MaxValue));
        Assert.Empty(await FindDueAsync(DateTimeOffset.MaxValue));
        Assert.Empty((await Store.FindMailAsync("account", null, default)).Keys);
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    [StoreFact]
    public async Task MessagesAreCountedAsFarAsWantedAlsoThoseSetAside()
    {
        await SendAsync("ben", "1", "2", "3", "4");
        var messages = await TakeBatchAsync(Key("ben"));
        await FailAsync(Key("ben"), messages[0].Name, Now);
        await FailAsync(Key("ben"), messages[1].Name, null);
        var delayed = new OutgoingMessage(Key("ben"), "add", Json("5")) { Due = Now };
        await SendAsync([delayed, delayed with { NeedsAdmission = true }, delayed with { Kind = WorkKind.Job }]);
        await UpdateAsync(Key("ben"), messages[2].Name, new(WorkState.Running, 0, 0, Due: null) { LeaseUntil = Now });

        Assert.Equal(7, await Store.CountMailAsync(Key("ben"), 10, default));
        Assert.Equal(3, await Store.CountMailAsync(Key("ben"), 3, default));
        Assert.Equal(0, await Store.CountMailAsync(Key("nobody"), 10, default));
    }

    [StoreFact]
    public async Task ListMail_WithPostponedAndParkedMessages_ReturnsTheOldestOfTheMethods()
    {
        string[] methods = ["start", "$on:a", "other", "start"];
        await SendAsync([.. methods.Select(method => new OutgoingMessage(Key("ben"), method, Json("1")))]);
        var messages = await TakeBatchAsync(Key("ben"));
        await FailAsync(Key("ben"), messages[0].Name, Now);
        await FailAsync(Key("ben"), messages[1].Name, null);
        var start = new OutgoingMessage(Key("ben"), "start", Json("1"));
        await SendAsync(
        [
            start with { NeedsAdmission = true, Kind = WorkKind.Job },
            start with { NeedsAdmission = true, Kind = WorkKind.Cancellation },
            start with { Due = Now, Label = "a" },
            start with { Due = Now, Label = "b", NeedsAdmission = true },
        ]);

        var rows = await ListAsync(limit: 10, areDelayed: false);
        Assert.Equal(["{}: Retrying", "{}: Failed", "{}: Running", "{}: New"], Describe(rows));
        Assert.Equal([messages[0].Name, messages[1].Name], (await ListAsync(limit: 2, areDelayed: false)).Select(row => row.Name));
        Assert.Equal(["a", "b"], (await ListAsync(limit: 10, areDelayed: true)).Select(row => row.Label));
        Assert.Empty(await Store.ListMailAsync(Key("nobody"), ["start"], 10, areDelayed: false, default));

        Task<IReadOnlyList<StoredMessage>> ListAsync(int limit, bool areDelayed) =>
            Store.ListMailAsync(Key("ben"), ["start", "$on:a"], limit, areDelayed, default);
    }

    [StoreFact]
    public async Task FindNewestMail_ManyMessages_ReturnsTheReadyOnesAmongTheLastThousand()
    {
        await SendAsync([.. Enumerable.Range(0, 1_100).Select(number => new OutgoingMessage(Key($"{number:D4}"), "add", Json("1")))]);
        await SendAsync([new OutgoingMessage(new DurableKey("account2", "x"), "add", Json("1"))]);
        await FailAsync(Key("1099"), (await TakeBatchAsync(Key("1099")))[0].Name, null);

        var found = await Store.FindNewestMailAsync("account", 0, default);

        Assert.Equal(Enumerable.Range(101, 998).Reverse().Select(number => Key($"{number:D4}")), found.Select(mail => mail.Key));
        Assert.Equal(found.Take(2), await Store.FindNewestMailAsync("account", found[2].First, default));
    }

    [StoreFact]
    public async Task FindMail_RowsAreNewOrHaveADueTime_LeavesThemToTheOtherSearches()
    {
        await SendAsync("ben", "1");
        await UpdateAsync(Key("ben"), (await TakeAsync(Now))[0].Name, new(WorkState.Queued, 0, 0, Now));
        await SendAsync([new(Key("carl"), "add", Json("1")) { NeedsAdmission = true }, new(Key("dora"), "add", Json("1")) { Due = Now }]);

        Assert.Empty((await Store.FindMailAsync("account", null, default)).Keys);
        Assert.Empty(await Store.FindNewestMailAsync("account", 0, default));
        Assert.Equal(["ben", "dora"], await FindDueAsync(Now));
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
        var first = Assert.Single(await TakeBatchAsync(Key("2499")));
        Assert.Equal(first.Seq, found[^1].First);
    }

    [StoreFact]
    public async Task WhatIsDueIsFoundInPagesSoThatStuckKeysBlockNobody()
    {
        const int Keys = 1_200;
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(async number => await Store.CommitAsync(
            new KeyCommit { Before = await ClaimAsync($"{number}"), Wake = Now.AddSeconds(number / 600) }, default)));
        await SendAsync("late", "1", "2");
        foreach (var message in await TakeBatchAsync(Key("late")))
        {
            await FailAsync(Key("late"), message.Name, Now.AddSeconds(2));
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
            await FailAsync(key, (await TakeBatchAsync(key))[0].Name, due);
        }

        Assert.Equal(["due", "postponed"], (await Database.FindServicesWithDueWorkAsync(services, KeyWake.Earliest, Now)).Order());
        Assert.Equal(["mail"], await Store.FindServicesWithMailAsync(services, default));
        Assert.Equal(["kept"], await Store.FindServicesWithKeptKeysAsync(services, default));
    }

    [StoreFact]
    public async Task FindServicesWithDueWork_NewRowOrLease_ReturnsTheServiceAtAnyTime()
    {
        var leased = new DurableKey("leased", "a");
        await SendAsync([new(leased, "add", Json("1")), new(new("new", "a"), "add", Json("1")) { NeedsAdmission = true }]);
        await UpdateAsync(leased, (await TakeBatchAsync(leased))[0].Name, new(WorkState.Running, 0, 0, Due: null) { LeaseUntil = Now.AddDays(1) });

        Assert.Equal(["leased", "new"], (await Database.FindServicesWithDueWorkAsync(["idle", "leased", "new"], Now, Now)).Order());
    }

    [StoreFact]
    public async Task ManyMailboxesAreReadAtOnce()
    {
        var keys = Enumerable.Range(0, 200).Select(number => $"{number}").ToList();
        await SendAsync([.. keys.Select(key => new OutgoingMessage(Key(key), "add", Json(key)))]);

        var taken = await Task.WhenAll(keys.Select(key => TakeBatchAsync(Key(key))));

        Assert.Equal(keys, taken.Select(messages => Text(Assert.Single(messages).Body)));
        Assert.Equal(200L, await Beside.QueryAsync("select count(*) from mesh_message where state = 'running'"));
    }

    /// <summary>PostgreSQL has separate statements for one message, for several messages, and for commits that also send.</summary>
    [StoreFact]
    public async Task Commit_ConsumesMessagesInEachForm_ChecksAndStoresTheSame()
    {
        foreach (var (key, count, sends) in new[] { ("one", 1, false), ("two", 2, false), ("sender", 1, true) })
        {
            await SendAsync(key, Bodies(count + 1));
            MessageName[] names = [.. (await TakeBatchAsync(Key(key))).Take(count).Select(message => message.Name)];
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
            commits.Add(new() { Before = await ClaimAsync(key), Consumed = [(await TakeBatchAsync(Key(key)))[0].Name] });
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
        messages.Select(message => $"{Text(message.Body)}: {message.State}");

    private Task SendAsync(string to, params string[] bodies) =>
        SendAsync([.. bodies.Select(body => new OutgoingMessage(Key(to), "add", Json(body)))]);

    private async Task SendAsync(IReadOnlyList<OutgoingMessage> messages) => Assert.Equal(
        new CommitResult(CommitOutcome.Committed),
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Sent = messages }, default));

    private async Task<IEnumerable<string?>> TakeAsync(string key) =>
        (await TakeBatchAsync(Key(key))).Select(message => Text(message.Body));

    private async Task<IReadOnlyList<StoredMessage>> TakeAsync(DateTimeOffset now) =>
        (await Database.TakeAsync([new(Key("ben"), MailboxBatch.FirstLimit)], now))[0];

    private async Task<IReadOnlyList<string>> FindDueAsync(DateTimeOffset until) =>
        [.. (await Database.FindDueAsync("account", DuePlace.First, until)).Keys.Select(key => key.Key)];
}
