using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What every database keeps.</summary>
public abstract class StoreContract : StoreTest
{
    private protected StoreContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task ACommitIsReadBackToTheByte()
    {
        const string State = """{ "Name": "Ännä \u0000 𝄞", "Cents": 9007199254740993,  "Cents": 1.10 }""";
        var wake = new DateTimeOffset(2027, 1, 2, 3, 4, 5, 678, TimeSpan.Zero);
        var anna = await ClaimAsync("anna");

        var result = await Store.CommitAsync(
            new KeyCommit { Before = anna, Shape = 7, State = Json(State), Reminders = Json("[1]"), Wake = wake }, default);

        Assert.Equal(new CommitResult(CommitOutcome.Committed), result);
        await ReopenAsync();
        var stored = await Store.ReadAsync(Key("anna"), default);
        Assert.Equal($"1 7 {State} [1]", $"{stored.Version} {stored.Shape} {Text(stored.State)} {Text(stored.Reminders)}");
        Assert.Equal(wake, stored.Wake);
        var claimed = (await Store.ClaimAsync(Key("anna"), default)).Stored;
        Assert.Equal(stored.State, claimed.State);
        Assert.Equal(wake, claimed.Wake);
    }

    [StoreFact]
    public async Task AKeyThatWasNeverWrittenIsEmpty()
    {
        Assert.Equal(StoredState.None, await Store.ReadAsync(Key("nobody"), default));
        Assert.Equal(StoredState.None, (await Store.ClaimAsync(Key("nobody"), default)).Stored);
    }

    [StoreFact]
    public async Task KeysDifferByServiceAndByCase()
    {
        await CommitAsync(await ClaimAsync("anna"), "1");
        await CommitAsync(await ClaimAsync("Anna"), "2");

        Assert.Equal("1", await ReadAsync("anna"));
        Assert.Null((await Store.ReadAsync(new DurableKey("cart", "anna"), default)).State);
    }

    [StoreFact]
    public async Task AFrozenOwnerCannotWriteOverItsSuccessor()
    {
        Assert.Equal(CommitOutcome.ClaimLost, await CommitOfAFrozenOwnerAsync());
        Assert.Null(await ReadAsync("anna"));

        if (await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.CheckClaim)))
        {
            Assert.Equal(CommitOutcome.Committed, await CommitOfAFrozenOwnerAsync());
        }
    }

    [StoreFact]
    public async Task ACommitTakesPlaceOnce()
    {
        var anna = await ClaimAsync("anna");
        Assert.Equal(CommitOutcome.Committed, await CommitAsync(anna, "1"));
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(anna, "2"));
        Assert.Equal("1", await ReadAsync("anna"));

        if (await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.CheckVersion)))
        {
            Assert.Equal(CommitOutcome.Committed, await CommitAsync(anna, "2"));
        }
    }

    [StoreFact]
    public async Task ARequestWhoseReplyIsStoredChangesNothingMore()
    {
        var (anna, id) = (await ClaimAsync("anna"), Guid.NewGuid());
        Assert.Equal(CommitOutcome.Committed, await TransferAsync(anna, id));
        Assert.Equal(CommitOutcome.ClaimLost, await TransferAsync(anna with { Version = 1 }, id));
        Assert.True(await Store.IsCurrentAsync(anna with { Version = 1 }, default));
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));

        if (await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.StoredReplies)))
        {
            Assert.Equal(CommitOutcome.Committed, await TransferAsync(anna with { Version = 1 }, id));
        }
    }

    [StoreFact]
    public async Task StateMessagesAndReplyAreStoredTogetherOrNotAtAll()
    {
        var (sender, receiver, lost) = (await ClaimAsync("anna"), await ClaimAsync("ben"), await ClaimAsync("carl"));
        await ClaimAsync("carl");
        Assert.Equal(CommitOutcome.ClaimLost, await TransferAsync(lost, Guid.Empty));
        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_message"));
        Assert.Null(await Store.FindReplyAsync(Guid.Empty, default));

        var id = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff");
        Assert.Equal(CommitOutcome.Committed, await TransferAsync(sender, id));
        Assert.Equal("deposit 5", await Beside.QueryAsync("select method || ' ' || args from mesh_message where service = 'account' and key = 'ben'"));
        var reply = await Store.FindReplyAsync(id, default);
        Assert.Equal($"{id} -7 ok", $"{reply!.Id} {reply.Digest} {Text(reply.Answer)}");

        var message = (await TakeBatchAsync(Key("ben")))[0].Name;
        await Store.CommitAsync(new KeyCommit { Before = receiver, State = Json("5"), Consumed = [message] }, default);
        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    [StoreFact]
    public async Task ACommitWithAMessageAtFaultStoresNothing()
    {
        var anna = await ClaimAsync("anna");
        var commit = new KeyCommit
        {
            Before = anna,
            State = Json("1"),
            Sent = [new OutgoingMessage(Key("ben"), "deposit", Json("5")), new OutgoingMessage(Key("ben"), "deposit", Json("{not json"))],
        };

        Assert.Equal(CommitOutcome.Refused, (await Store.CommitAsync(commit, default)).Outcome);
        Assert.True(await Store.IsCurrentAsync(anna, default));
        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    [StoreFact]
    public async Task InAGroupOnlyTheCommitAtFaultFails()
    {
        var keys = await Task.WhenAll(Enumerable.Range(0, 40).Select(number => ClaimAsync($"{number}")));

        var outcomes = await Task.WhenAll(keys.Select(key => CommitAsync(key, key.Key.Key == "17" ? "{not json" : "1")));

        Assert.Equal(CommitOutcome.Refused, outcomes[17]);
        Assert.Equal(39, outcomes.Count(outcome => outcome == CommitOutcome.Committed));
    }

    [StoreFact]
    public async Task WhatIsTooLargeIsRefusedWithItsSize()
    {
        await ReopenAsync(new StoreOptions { MaxStateBytes = 100 });
        var anna = await ClaimAsync("anna");

        var result = await Store.CommitAsync(new KeyCommit { Before = anna, State = Json(new string('1', 101)) }, default);

        Assert.Equal(CommitOutcome.Refused, result.Outcome);
        Assert.StartsWith("State and reminders of account/anna have 101 bytes; the maximum is 100,", result.Detail, StringComparison.Ordinal);
        Assert.Equal(CommitOutcome.Committed, await CommitAsync(anna, new string('1', 100)));
    }

    [StoreFact]
    public async Task KeysThatADatabaseWouldChangeAreRefused()
    {
        var longest = new DurableKey("account", new string('k', DurableKey.MaxBytes - "account".Length));
        Assert.Equal(StoredState.None, (await Store.ClaimAsync(longest, default)).Stored);

        foreach (var (key, fault) in new[] { (longest.Key + "k", "2049 bytes"), ("a\0b", "U+0000"), ("a\ud800", "U+D800") })
        {
            var refused = await Assert.ThrowsAsync<StoreRefusedException>(() => Store.ClaimAsync(Key(key), default));
            Assert.Contains(fault, refused.Message, StringComparison.Ordinal);
        }
    }

    [StoreFact]
    public async Task OnlyRowsThatHoldNothingAreReleased()
    {
        var (empty, full, claimed) = (await ClaimAsync("empty"), await ClaimAsync("full"), await ClaimAsync("claimed"));
        await CommitAsync(full, "1");
        await ClaimAsync("claimed");

        await Task.WhenAll(new[] { empty, full, claimed }.Select(key => Store.ReleaseAsync(key, default)));

        Assert.Equal(2L, await Beside.QueryAsync("select count(*) from mesh_state"));
        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_state where key = 'empty'"));
    }

    [StoreFact]
    public async Task BulkDeletion_KeysWereUsedAfterTheRead_DeletesOnlyTheOthers()
    {
        string[] keys = ["small", "long", "claimed", "changed", "mail", "parked"];
        foreach (var key in keys)
        {
            EntryWrite[] entries = [.. Enumerable.Range(0, key == "long" ? 20 : 2).Select(number => new EntryWrite($"{number}", Json("1")))];
            var commit = new KeyCommit
            {
                Before = await ClaimAsync(key),
                State = Json("""{"text":"\u0000"}"""),
                Collections = new(ClearsAll: false, [new("history", IsCleared: false, entries)]),
            };
            await Store.CommitAsync(commit, default);
        }

        await CommitAsync(await ClaimAsync("large"), $"\"{new string('a', IBulkDeletion.MaxStateBytes)}\"");
        var rows = await Database.BulkDeletion.ReadAsync("account", [.. keys, "large", "missing"]);
        Assert.Equal(keys.Order(), rows.Select(row => row.Version.Key.Key).Order());
        await ClaimAsync("claimed");
        await CommitAsync(rows.Single(row => row.Version.Key.Key == "changed").Version, "2");
        OutgoingMessage[] messages = [new(Key("mail"), "start", Json("{}")), new(Key("parked"), "start", Json("{}"))];
        await Store.CommitAsync(new() { Before = await ClaimAsync("sender"), Sent = messages }, default);
        await FailAsync(Key("parked"), (await TakeBatchAsync(Key("parked")))[0].Name, due: null);

        var deleted = await Database.BulkDeletion.DeleteAsync([.. rows.Select(row => row.Version)]);

        Assert.Equal(["long", "small"], deleted.Order());
        foreach (var key in keys)
        {
            Assert.Equal(deleted.Contains(key), await ReadAsync(key) is null);
            Assert.Equal(deleted.Contains(key), (await Database.Collections.ListAsync(Key(key))).Count == 0);
        }

        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(rows.Single(row => row.Version.Key.Key == "small").Version, "3"));
    }

    [StoreFact]
    public async Task ReleaseAsync_StoreClosesAtOnce_DeletesAllRows()
    {
        foreach (var key in await Task.WhenAll(Enumerable.Range(0, 500).Select(number => ClaimAsync($"{number}"))))
        {
            _ = Store.ReleaseAsync(key, default);
        }

        await ReopenAsync();

        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_state"));
    }

    [StoreFact]
    public async Task ReleaseAsync_KeyWasUsedAfterItWasFound_KeepsItsRow()
    {
        var (committed, deleted) = (await ClaimAsync("committed"), await ClaimAsync("deleted"));
        await ClaimAsync("claimed");
        var found = await Database.FindEmptyKeysAsync("account", "");
        var claimed = await ClaimAsync("claimed");
        await CommitAsync(committed, null);

        await Database.ReleaseAsync(found.Keys);

        Assert.Equal(CommitOutcome.Committed, await CommitAsync(claimed, "1"));
        Assert.Equal(CommitOutcome.Committed, await CommitAsync(committed with { Version = 1 }, "1"));
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(deleted, "1"));
    }

    [StoreFact]
    public async Task RemoveEmptyKeysAsync_TwoPages_KeepsOnlyKeysWithDataOrInUse()
    {
        var keys = await Task.WhenAll(Enumerable.Range(0, EmptyKeyPage.RowCount + 5).Select(number => ClaimAsync($"{number:0000}")));
        await CommitAsync(keys[0], "1");
        await Store.CommitAsync(new KeyCommit { Before = keys[1], Reminders = Json("{}") }, default);
        var entries = new CollectionWrites(ClearsAll: false, [new("lines", IsCleared: false, [new("a", Json("1"))])]);
        await Store.CommitAsync(new KeyCommit { Before = keys[2], Collections = entries }, default);

        var next = await Store.RemoveEmptyKeysAsync("account", "", key => key != "0003");
        Assert.Equal(9L, await Beside.QueryAsync("select count(*) from mesh_state"));

        Assert.Null(await Store.RemoveEmptyKeysAsync("account", next!, _ => true));
        Assert.Equal(4L, await Beside.QueryAsync("select count(*) from mesh_state"));
        Assert.Equal("0003", await Beside.QueryAsync("select max(key) from mesh_state"));
    }

    [StoreFact]
    public async Task RepliesAreKeptForAWholePeriodAfterTheirOwn()
    {
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Reply = new StoredReply(Guid.Empty, 0, []) }, default);
        var first = await Database.RemoveOldRepliesAsync(passed: null);
        Assert.Equal(first + 1, await Database.RemoveOldRepliesAsync(passed: first));
        Assert.Equal(first + 1, await Database.RemoveOldRepliesAsync(passed: first)); // another node has seen it pass, too
        Assert.NotNull(await Store.FindReplyAsync(Guid.Empty, default));

        await Database.RemoveOldRepliesAsync(passed: first + 1);

        Assert.Null(await Store.FindReplyAsync(Guid.Empty, default));
    }

    [StoreFact]
    public async Task Compare_AloneAndInAGroup_NeedsTheSameClaimAndTheSameVersion()
    {
        var (anna, ben, carl) = (await ClaimAsync("anna"), await ClaimAsync("ben"), await ClaimAsync("carl"));
        KeyVersion[] keys = [anna, ben with { Version = 1 }, carl with { Claim = carl.Claim ^ 1 }, anna with { Key = anna.Key with { Key = "dora" } }];

        Assert.Equal([true, false, false, false], await Database.CompareAsync(keys));
        foreach (var key in keys)
        {
            Assert.Equal(key == anna, await Store.CompareWithPrimaryAsync(key, default));
        }
    }

    [StoreFact]
    public async Task ReadFromPrimary_KeyWithAndWithoutARow_ReturnsWhatIsStored()
    {
        var anna = await ClaimAsync("anna");
        await CommitAsync(anna, "1");

        Assert.Equal(1, (await Store.ReadFromPrimaryAsync(anna.Key, default)).Version);
        Assert.Same(StoredState.None, await Store.ReadFromPrimaryAsync(anna.Key with { Key = "ben" }, default));
    }

    [StoreFact]
    public async Task ReadRows_SmallLargeAndMissingRows_ReturnsOnlySmallStates()
    {
        await CommitAsync(await ClaimAsync("anna"), $"\"{new string('a', RowRead.MaxBytes - 2)}\"");
        await CommitAsync(await ClaimAsync("carl"), $"\"{new string('a', RowRead.MaxBytes - 1)}\"");
        DurableKey[] keys = [Key("carl"), Key("ben"), Key("anna")];
        (RowReadOutcome, int?)[] expected = [(RowReadOutcome.TooLarge, null), (RowReadOutcome.Read, null), (RowReadOutcome.Read, RowRead.MaxBytes)];

        Assert.Equal(expected, (await Database.ReadRowsAsync(keys)).Select(row => (row.Outcome, row.Stored?.State?.Length)));
        foreach (var (key, wanted) in keys.Zip(expected))
        {
            var row = await Store.ReadInGroupAsync(key, default);
            Assert.Equal(wanted, (row.Outcome, row.Stored?.State?.Length));
        }
    }

    [StoreFact]
    public async Task AnOwnerLearnsWhetherItsKeyIsCurrent()
    {
        var anna = await ClaimAsync("anna");
        Assert.True(await Store.IsCurrentAsync(anna, default));

        await CommitAsync(anna, "1");
        Assert.False(await Store.IsCurrentAsync(anna, default));
        Assert.True(await Store.IsCurrentAsync(anna with { Version = 1 }, default));

        await ClaimAsync("anna");
        Assert.False(await Store.IsCurrentAsync(anna with { Version = 1 }, default));
    }

    private async Task<CommitOutcome> CommitOfAFrozenOwnerAsync()
    {
        var frozen = await ClaimAsync("anna");
        await ClaimAsync("anna");
        return await CommitAsync(frozen, "1");
    }

    private async Task<CommitOutcome> TransferAsync(KeyVersion from, Guid id) => (await Store.CommitAsync(
        new KeyCommit
        {
            Before = from,
            Sent = [new OutgoingMessage(Key("ben"), "deposit", Json("5"))],
            Reply = new StoredReply(id, -7, Json("ok")),
        },
        default)).Outcome;
}
