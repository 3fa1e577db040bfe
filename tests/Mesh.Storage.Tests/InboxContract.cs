using Mesh.Storage.Memory;
using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests;

/// <summary>Messages from outside a key's commit, and the IDs that drop their duplicates.</summary>
public abstract class InboxContract : StoreTest
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    /// <summary>A database server keeps an ID until its own clock has passed the expiry, so this retention is negative.</summary>
    private static readonly TimeSpan Expired = TimeSpan.FromDays(-1);

    private protected InboxContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task Send_SameIdAfterDeliveryAndRestart_StoresNothing()
    {
        await SendAsync(Item("ben", "a", "1", "2"));
        var messages = await TakeBatchAsync(Key("ben"));
        await Store.CommitAsync(new() { Before = await ClaimAsync("ben"), Consumed = [.. messages.Select(one => one.Name)] }, default);
        await ReopenAsync();

        var stored = await SendAsync(Item("ben", "a", "3"), Item("carl", "a", "4"));

        Assert.Equal(["1", "2"], messages.Select(message => Text(message.Body)));
        Assert.Equal(2, messages.Select(message => message.Id).OfType<Guid>().Distinct().Count());
        Assert.Equal(Key("carl"), Assert.Single(stored).Receiver);
        Assert.Empty(await TakeAsync("ben"));
        Assert.Equal(["4"], await TakeAsync("carl"));
        Assert.Equal(1, (await Store.Inbox.FindAsync(InboxItem.CreateId(Key("ben"), "a")))!.Repeats);
    }

    [StoreFact]
    public async Task Send_KnownIdWithAnotherMethod_IsRefusedAndStoresNothing()
    {
        await SendAsync(Item("ben", "a", "1") with { Methods = "log pay" });

        var result = await Store.SendAsync([Item("carl", "a", "2"), Item("ben", "a", "3") with { Methods = "log refund" }], default);

        Assert.Equal((CommitOutcome.Refused, true), (result.Outcome, result.IsIdReused));
        Assert.Equal((1, 0), (await CountAsync("ben"), await CountAsync("carl")));
        Assert.Null(await Store.Inbox.FindAsync(InboxItem.CreateId(Key("carl"), "a")));
        Assert.True(await Store.Inbox.FindAsync(InboxItem.CreateId(Key("ben"), "a")) is { Repeats: 0, Methods: "log pay" });
    }

    [StoreFact]
    public async Task Send_KnownIdWithoutAnotherMethod_IsADuplicate()
    {
        (string? First, string Second)[] sends = [("log pay", "pay log"), ("log pay", "pay"), ("pay", "deposit,pay"), ("deposit,pay", "pay"), (null, "pay")];
        foreach (var (first, second) in sends)
        {
            await SendAsync(Item("ben", $"{first}/{second}", "1") with { Methods = first });

            Assert.Empty(await SendAsync(Item("ben", $"{first}/{second}", "2") with { Methods = second }));
        }
    }

    [StoreFact]
    public async Task Send_TwoMethodsWithOneIdInAGroup_RefusesOnlyOneOfThem()
    {
        var items = Enumerable.Range(0, 60).Select(number => Item("ben", $"{number / 2}", "1") with { Methods = number % 2 == 0 ? "pay" : "refund" });

        var results = await Task.WhenAll(items.Select(item => Store.SendAsync([item], default)));

        Assert.All(results.Chunk(2), pair => Assert.Equal((1, 1), (pair.Sum(one => one.Stored.Count), pair.Count(one => one.IsIdReused))));
        Assert.Equal(30, await CountAsync("ben"));
    }

    [StoreFact]
    public async Task Send_ConcurrentDuplicatesInBothOrders_StoresEachIdOnce()
    {
        var sends = Enumerable.Range(0, 120).Select(number => Task.Run(() =>
        {
            var (ben, carl) = (Item("ben", $"{number / 8}", "1"), Item("carl", $"{number / 8}", "1"));
            return number % 2 == 0 ? SendAsync(ben, carl) : SendAsync(carl, ben);
        }));

        var stored = await Task.WhenAll(sends);

        Assert.Equal(30, stored.Sum(items => items.Count));
        Assert.Equal((15, 15), (await CountAsync("ben"), await CountAsync("carl")));
    }

    [StoreFact]
    public async Task Send_ConnectionLostAfterTheCommit_StoresTheMessageOnce()
    {
        var inbox = new LosingInbox(Database.Inbox!);
        await using var store = await OpenWithAsync(inbox);

        var result = await store.SendAsync([Item("ben", "a", "1")], default);

        Assert.Equal((CommitOutcome.Committed, 2, 1), (result.Outcome, inbox.Attempts, await CountAsync("ben")));
    }

    [StoreFact]
    public async Task Send_ConnectionLostUntilTheDeadline_IsInDoubt()
    {
        using var deadline = new CancellationTokenSource();
        var inbox = new LosingInbox(Database.Inbox!) { OnLost = deadline.Cancel };
        await using var store = await OpenWithAsync(inbox);

        Assert.Equal(CommitOutcome.InDoubt, (await store.SendAsync([Item("ben", "a", "1")], deadline.Token)).Outcome);
    }

    [StoreFact]
    public async Task RemoveExpired_MoreThanOneBatch_DeletesOnlyExpiredIdsInBatches()
    {
        await SendAsync([.. Enumerable.Range(0, 1_002).Select(number => Item("ben", $"{number}", "1") with { Retention = Expired })]);
        await SendAsync(Item("ben", "0", "1")); // a duplicate extends the retention
        var now = TimeProvider.System.GetUtcNow();

        Assert.True(await Store.Inbox.RemoveExpiredAsync(now));
        Assert.Equal(2, (await Store.Inbox.SummarizeAsync()).Count);
        Assert.False(await Store.Inbox.RemoveExpiredAsync(now));

        var summary = await Store.Inbox.SummarizeAsync();
        Assert.Equal(1, summary.Count);
        Assert.InRange(summary.FirstExpiry!.Value - now, Week - TimeSpan.FromHours(1), Week);
        Assert.Equal(Item("ben", "1").Id, Assert.Single(await SendAsync(Item("ben", "0", "1"), Item("ben", "1", "1"))).Id);
    }

    [StoreFact]
    public async Task Renew_KnownAndUnknownIds_OnlyExtendsTheKnownOnes()
    {
        var (brief, lasting, unknown) = (Item("ben", "a", "1") with { Retention = Expired }, Item("ben", "b", "1"), Item("ben", "c", "1"));
        await SendAsync(brief, lasting);
        var now = TimeProvider.System.GetUtcNow();

        await Store.RenewInboxIdsAsync([brief.Id, lasting.Id, unknown.Id], TimeSpan.FromDays(2), default);

        var (renewed, kept) = ((await Store.Inbox.FindAsync(brief.Id))!, (await Store.Inbox.FindAsync(lasting.Id))!);
        Assert.Equal((2, 7, 0), (Math.Round((renewed.Expires - now).TotalDays), Math.Round((kept.Expires - now).TotalDays), renewed.Repeats));
        Assert.Null(await Store.Inbox.FindAsync(unknown.Id));
    }

    [StoreFact]
    public async Task Cleanup_AfterAMinute_DeletesExpiredIds()
    {
        var clock = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await ReopenAsync(new() { Clock = clock });
        await SendAsync(Item("ben", "a", "1") with { Retention = Expired });

        clock.Advance(TimeSpan.FromMinutes(1));

        await Eventually.Async(
            async () => await Store.Inbox.SummarizeAsync() == new InboxSummary(0, null), () => "the ID is kept", TimeSpan.FromSeconds(30));
    }

    private protected static InboxItem Item(string key, string id, params string[] bodies) =>
        new(InboxItem.CreateId(Key(key), id), Week, [.. bodies.Select(body => new OutgoingMessage(Key(key), "add", Json(body)))]);

    private protected async Task<IReadOnlyList<InboxItem>> SendAsync(params InboxItem[] items)
    {
        var result = await Store.SendAsync(items, default);
        Assert.True(result.Outcome == CommitOutcome.Committed, result.Detail);
        return result.Stored;
    }

    private protected async Task<IEnumerable<string?>> TakeAsync(string key) =>
        (await TakeBatchAsync(Key(key))).Select(message => Text(message.Body));

    private Task<int> CountAsync(string key) => Store.CountMailAsync(Key(key), 1_000, default);

    private static Task<StateStore> OpenWithAsync(IInboxTable inbox) =>
        StateStore.OpenAsync(new BreakableDatabase(new MemoryDatabase()) { Inbox = inbox }, new(), default);

    /// <summary>Loses the answer to the first send.</summary>
    private sealed class LosingInbox(IInboxTable inner) : IInboxTable
    {
        public int Attempts { get; private set; }

        public Action? OnLost { get; init; }

        public async Task<IReadOnlySet<Guid>> SendAsync(IReadOnlyList<InboxItem> items, DateTimeOffset now)
        {
            var stored = await inner.SendAsync(items, now);
            if (++Attempts > 1)
            {
                return stored;
            }

            OnLost?.Invoke();
            throw new DatabaseException(DatabaseFault.InDoubt, "the connection was lost");
        }

        public Task RenewAsync(Guid[] ids, TimeSpan retention, DateTimeOffset now) => inner.RenewAsync(ids, retention, now);

        public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => inner.RemoveExpiredAsync(now);

        public Task<InboxRow?> FindAsync(Guid id) => inner.FindAsync(id);

        public Task<InboxSummary> SummarizeAsync() => inner.SummarizeAsync();
    }
}
