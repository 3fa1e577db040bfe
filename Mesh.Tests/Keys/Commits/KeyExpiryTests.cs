using System.Text;
using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Background;

namespace Mesh.Tests.Keys;

public sealed class KeyExpiryTests : MailTest
{
    private const string Empty = "\"0:\"";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    [Fact]
    public async Task Expiry_KeyChangedAgain_CountsFromTheLastChangeAndLeavesNothingStored()
    {
        var account = Activate(2 * Day);
        await DepositAsync(account);
        var firstWake = (await ReadAsync()).Wake;
        Rig.Clock.Advance(Day);
        await DepositAsync(account);
        Assert.Equal(firstWake, (await ReadAsync()).Wake); // the indexed column is not updated by each change

        Assert.NotEqual(Empty, await ShowAfterAsync(account, Day));
        Assert.NotEqual(Empty, await ShowAfterAsync(account, Day - Millisecond));
        Assert.Equal(Empty, await ShowAfterAsync(account, Millisecond));
        Assert.True(await ReadAsync() is { State: null, Reminders: null, Wake: null });
    }

    [Fact]
    public async Task Expiry_KeyHasAReminder_StartsWhenTheReminderHasRun()
    {
        var account = Activate(Day);
        await DepositAsync(account);
        await account.Ask("save", $$"""{"cents":2,"inSeconds":{{(5 * Day).TotalSeconds}}}""");

        Assert.Equal("\"1: 1 save\"", await ShowAfterAsync(account, 4 * Day));
        Assert.Equal("\"3: 1 2\"", await ShowAfterAsync(account, Day));
        Assert.Equal(Empty, await ShowAfterAsync(account, Day));
    }

    [Fact]
    public async Task Expiry_MessageWaits_KeepsTheState()
    {
        var account = Activate(Day);
        await DepositAsync(account);
        await Sender.Ask("transfer", """{"to":"c","cents":2}""");

        Assert.Equal("\"3: 1 2\"", await ShowAfterAsync(account, Day));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task Expiry_SettingWasRemovedOrRaised_KeepsTheKey(int days)
    {
        await DepositAsync(Activate(Day));

        Assert.Equal("\"1: 1\"", await ShowAfterAsync(Activate(days * Day), 2 * Day));
        Assert.Equal(days == 0, (await ReadAsync()).Reminders is null);
    }

    [Fact]
    public async Task Expiry_WriterDoesNotRecordItsChange_StartsAgain()
    {
        await DepositAsync(Activate(Day));
        var stored = await ReadAsync();
        await Rig.StoreAsync("c", """{"cents":9}""", Encoding.UTF8.GetString(stored.Reminders!), stored.Wake); // as release 1.2 does

        var account = Activate(Day);

        Assert.Equal("\"9:\"", await ShowAfterAsync(account, Day));
        Assert.Equal(Empty, await ShowAfterAsync(account, Day));
    }

    [Fact]
    public void Metadata_StoredFormat_IsReadAndWrittenAsAReminderOfTheEmptyName()
    {
        const string Stored = """
            {"":{"due":"2027-01-02T00:00:00+00:00","method":"$key","arguments":{"changedAt":"2027-01-01T00:00:00+00:00","version":7,"subscriptions":["orders/anna"]}}}
            """;

        var column = ReminderColumn.Parse(Encoding.UTF8.GetBytes(Stored));

        var changedAt = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
        Assert.Empty(column.Reminders.All);
        Assert.Equal(new KeyExpiry(changedAt, 7, changedAt + Day), column.Metadata.Expiry);
        Assert.Equal(["orders/anna"], column.Metadata.Subscriptions.Names);
        var written = ReminderColumn.Empty.With(ReminderSet.Empty, column.Metadata);
        Assert.True(JsonElement.DeepEquals(JsonElement.Parse(Stored), JsonElement.Parse(written.ToJson())));
        Assert.Equal(written.ToJson()!.Length, written.OverheadBytes);
    }

    private static Task<string> DepositAsync(Account account) => account.Ask("deposit", """{"cents":1}""");

    private Account Activate(TimeSpan expireAfter)
    {
        Rig.Settings = Rig.Settings with { ExpireAfter = expireAfter };
        return Rig.Activate("c");
    }

    private async Task<string> ShowAfterAsync(Account account, TimeSpan time)
    {
        Rig.Clock.Advance(time);
        await account.Look();
        return await account.Ask("show");
    }

    private Task<StoredState> ReadAsync() => Rig.Store.Store.ReadAsync(new("account", "c"), default);
}
