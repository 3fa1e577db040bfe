using Mesh.Background;
using Mesh.Configuration;
using Mesh.Services;

namespace Mesh.Tests.Background;

public sealed class StrictOrderTests : MailTest
{
    private readonly HashSet<int> _failing = [1];

    [Fact]
    public async Task Mailbox_FirstMessageIsParked_WaitsUntilAnOperatorRetriesIt()
    {
        var receiver = ActivateStrict();
        await PayAsync(1, 2);
        for (var attempt = 0; attempt <= MailRetries.Default.MaxAttempts; attempt++)
        {
            await receiver.Look();
            Rig.Clock.Advance(TimeSpan.FromHours(1));
        }

        await PayAsync(3);
        await receiver.Look();
        Assert.Equal("\"0:\"", await receiver.Ask("show"));

        _failing.Clear();
        Assert.Equal(1, await Rig.Store.Store.RetryParkedAsync("account"));
        await receiver.Look();
        Assert.Equal("\"6: 1 2 3\"", await receiver.Ask("show"));
    }

    [Fact]
    public async Task Mailbox_FirstMessageIsDropped_RunsTheLaterOnes()
    {
        var receiver = ActivateStrict();
        await PayAsync(1, 2, 3);
        for (var attempt = 0; attempt < MailRetries.Default.MaxAttempts; attempt++)
        {
            await receiver.Look();
            Rig.Clock.Advance(TimeSpan.FromHours(1));
        }

        Assert.Equal(1, await Rig.Store.Store.DropParkedAsync("account"));
        await receiver.Look();

        Assert.Equal("\"5: 2 3\"", await receiver.Ask("show"));
    }

    [Fact]
    public async Task Mailbox_KeyMovesRepeatedlyWhileBlocked_KeepsTheOrderOfManyMessages()
    {
        int[] deposits = [.. Enumerable.Range(1, 40)];
        await PayAsync(deposits);
        for (var owner = 0; owner < 3; owner++)
        {
            var blocked = ActivateStrict();
            await blocked.Look();
            await blocked.Content.StopAsync(new Deactivate(DeactivationReason.Draining, TimeSpan.FromMinutes(1), Rig.Clock));
        }

        _failing.Clear();
        Rig.Clock.Advance(TimeSpan.FromSeconds(1));
        var receiver = ActivateStrict();
        await receiver.Look();

        Assert.Equal($"\"{deposits.Sum()}: {string.Join(' ', deposits)}\"", await receiver.Ask("show"));
    }

    private Account ActivateStrict()
    {
        Rig.OnDeposit = (cents, _) => _failing.Contains(cents) ? throw new TimeoutException() : Task.CompletedTask;
        Rig.Settings = Rig.Settings with { MessageOrder = MessageOrder.Strict };
        return Rig.Activate("b");
    }
}
