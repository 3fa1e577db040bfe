using Mesh.Storage;

namespace Mesh.Tests.Background;

/// <summary>Counts the database round trips of a call, a message and a reminder. An event is one call and two messages.</summary>
public sealed class RoundTripTests : MailTest
{
    [Fact]
    public async Task Call_KeyIsNotInMemory_ClaimsAndCommits() => Assert.Equal(2, await CountRoundTripsAsync(() => DepositAsync(Receiver)));

    [Fact]
    public async Task Call_KeyIsInMemory_OnlyCommits()
    {
        await DepositAsync(Receiver);

        Assert.Equal(1, await CountRoundTripsAsync(() => DepositAsync(Receiver)));
    }

    [Fact]
    public async Task MailboxTurn_OneBatchOfMessages_ReadsOnceAndCommits()
    {
        await DepositAsync(Receiver);
        await PayAsync(2, 3);

        Assert.Equal(2, await CountRoundTripsAsync(() => Receiver.Look()));
        Assert.Equal("\"6: 1 2 3\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task MailboxTurn_MoreMessagesThanOneBatch_ProcessesAllOfThem()
    {
        await DepositAsync(Receiver);
        await PayAsync([.. Enumerable.Repeat(1, MailboxBatch.FirstLimit + 1)]);

        Assert.Equal(4, await CountRoundTripsAsync(() => Receiver.Look()));
        Assert.StartsWith($"\"{MailboxBatch.FirstLimit + 2}:", await Receiver.Ask("show"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task MailboxTurn_MessageArrivesAfterTheRead_GetsANotificationAndTheNextTurn()
    {
        await PayAsync(1);
        var notified = new TaskCompletionSource<DurableKey>(TaskCreationOptions.RunContinuationsAsynchronously);
        Rig.OnDeposit = (cents, _) =>
        {
            Rig.OnNotice = key => Task.FromResult(notified.TrySetResult(key));
            return cents == 1 ? PayAsync(2) : Task.CompletedTask;
        };

        await Receiver.Look();
        Assert.Equal("\"1: 1\"", await Receiver.Ask("show"));
        Assert.Equal("b", (await notified.Task.WaitAsync(TimeSpan.FromSeconds(30))).Key);

        await Receiver.Look();
        Assert.Equal("\"3: 1 2\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task MailboxTurn_DueReminder_RecordsTheStartAndCommitsAndReadsTheMailbox()
    {
        await Receiver.Ask("save", """{"cents":7,"inSeconds":60}""");
        Rig.Clock.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(3, await CountRoundTripsAsync(() => Receiver.Look()));
        Assert.Equal("\"7: 7\"", await Receiver.Ask("show"));
    }

    private static Task<string> DepositAsync(Account account) => account.Ask("deposit", """{"cents":1}""");

    private async Task<int> CountRoundTripsAsync(Func<Task> work)
    {
        var roundTrips = 0;
        Rig.Database.Before = () =>
        {
            Interlocked.Increment(ref roundTrips);
            return Task.CompletedTask;
        };
        await work();
        return roundTrips;
    }
}
