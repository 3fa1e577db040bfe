using Mesh.Background;

namespace Mesh.Tests.Background;

public sealed class SlowReminderTests : MailTest
{
    [Fact]
    public async Task Reminder_FailsSlowly_PausesFromTheFailure()
    {
        var attempts = 0;
        Rig.OnDeposit = (_, _) =>
        {
            attempts++;
            Rig.Clock.Advance(TimeSpan.FromSeconds(9));
            throw new TimeoutException();
        };
        await Sender.Ask("save", """{"cents":1,"inSeconds":0}""");
        await Sender.Look();

        foreach (var (before, seconds) in new[] { (1, 1), (2, 2), (3, 4) })
        {
            Rig.Clock.Advance(TimeSpan.FromSeconds(seconds) - TimeSpan.FromMilliseconds(1));
            await Sender.Look();
            Assert.Equal(before, attempts);

            Rig.Clock.Advance(TimeSpan.FromMilliseconds(1));
            await Sender.Look();
            Assert.Equal(before + 1, attempts);
        }
    }

    [Fact]
    public async Task Reminder_KeyMovesDuringALongMethod_IsCancelledAfterTheHandoverTimeAndRunsAtTheNextOwner()
    {
        using var moving = new CancellationTokenSource();
        Rig.Settings = Rig.Settings with { BackgroundTimeout = TimeSpan.FromHours(1) };
        var owner = Rig.Activate("c", moving.Token);
        var cancelled = new List<bool>();
        Rig.OnDeposit = async (_, cancellationToken) =>
        {
            Rig.Clock.Advance(TimeSpan.FromMinutes(5));
            await moving.CancelAsync();
            cancelled.Add(cancellationToken.IsCancellationRequested);
            Rig.Clock.Advance(MailRules.HandoverTime);
            cancelled.Add(cancellationToken.IsCancellationRequested);
        };
        await owner.Ask("save", """{"cents":7,"inSeconds":0}""");

        await owner.Look();

        Assert.Equal([false, true], cancelled);
        Rig.OnDeposit = (_, _) => Task.CompletedTask;
        var next = Rig.Activate("c");
        await next.Look();
        Assert.Equal("\"7: 7\"", await next.Ask("show"));
    }
}
