using Mesh.Background;

namespace Mesh.Tests.Background;

/// <summary>Tests which of the messages that were in flight when their node ended are suspected of causing a crash.</summary>
public sealed class SuspectMessageTests : MailTest
{
    [Fact]
    public async Task Message_CrashesItsProcess_IsParkedAtTheCrashLimit()
    {
        await PayAsync(1);
        var crashes = 0;
        for (var node = 0; node < 8; node++)
        {
            crashes += await RunTurnAndCrashAsync(crashAtCents: 1) ? 1 : 0;
        }

        Assert.Equal(3, crashes);
        Assert.Equal(crashes, WorkRow.From(Assert.Single(await Rig.Store.Store.ListParkedAsync("account"))).Tries.All);
    }

    [Fact]
    public async Task Suspects_AfterOneCrash_RunConcurrently()
    {
        await PayAsync(1);
        await Sender.Ask("transfer", """{"to":"c","cents":1}""");
        await RunTurnAndCrashAsync(crashAtCents: 1);
        await RunTurnAndCrashAsync(crashAtCents: 1, key: "c");
        var (begun, bothRun) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        Rig.OnDeposit = (_, _) =>
        {
            if (Interlocked.Increment(ref begun) == 2)
            {
                bothRun.SetResult();
            }

            return bothRun.Task;
        };

        await Task.WhenAll(Rig.Activate("b").Look(), Rig.Activate("c").Look()).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal((2, 0), (Rig.Store.Get<Suspects>().TotalRuns, Rig.Store.Get<Suspects>().Keys));
    }

    [Fact]
    public async Task Crash_WhileSlowMessagesDrain_MakesTwoSuspectsForEachKey()
    {
        await PayAsync([.. Enumerable.Range(1, 40)]);
        Rig.OnDeposit = (_, _) =>
        {
            Rig.Clock.Advance(TimeSpan.FromMilliseconds(200));
            return Task.CompletedTask;
        };
        for (var turn = 0; turn < 20; turn++)
        {
            await Receiver.Look();
        }

        Rig.EndProcess();
        Rig.OnDeposit = (_, _) => Task.CompletedTask;
        var next = Rig.Activate("b");
        await next.Look();

        Assert.InRange(Rig.Store.Get<Suspects>().TotalRuns, 1, 2);
        Assert.Equal($"\"820: {string.Join(' ', Enumerable.Range(1, 40))}\"", await next.Ask("show"));
    }

    [Fact]
    public async Task Suspect_StillRunsOnTheFormerOwner_IsNotParked()
    {
        await PayAsync(1, 2);
        await RunTurnAndCrashAsync(crashAtCents: 1);
        await RunTurnAndCrashAsync(crashAtCents: 1);
        var (running, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        Rig.OnDeposit = (_, _) => running.TrySetResult() ? release.Task : Task.CompletedTask;
        var former = Task.Run(() => Receiver.Look());
        await running.Task;

        var next = Rig.Activate("b");
        await next.Look();
        Assert.Empty(await Rig.Store.Store.ListParkedAsync("account"));

        release.SetResult();
        await former;
        await next.Content.StopAsync( // must not undo the end of the former owner's attempt
            new(DeactivationReason.Idle, TimeSpan.FromMinutes(1), TimeProvider.System));
        var last = Rig.Activate("b");
        await last.Look();
        Assert.Equal("\"3: 1 2\"", await last.Ask("show"));
    }

    [Fact]
    public async Task Messages_InFlightWithACrashingMessage_AreProcessed()
    {
        await PayAsync(1, 2, 3);
        for (var node = 0; node < 5; node++)
        {
            await RunTurnAndCrashAsync(crashAtCents: 2);
        }

        Assert.Equal("\"4: 1 3\"", await Rig.Activate("b").Ask("show"));
    }

    [Fact]
    public async Task Suspects_AnotherCrashCouldParkThem_RunOneAtATime()
    {
        await PayAsync(1);
        await Sender.Ask("transfer", """{"to":"c","cents":1}""");
        for (var crash = 0; crash < 2; crash++)
        {
            await RunTurnAndCrashAsync(crashAtCents: 1);
            await RunTurnAndCrashAsync(crashAtCents: 1, key: "c");
        }

        var (running, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        Rig.OnDeposit = (_, _) =>
        {
            running.TrySetResult();
            return release.Task;
        };
        var first = Task.Run(() => Rig.Activate("b").Look());
        await running.Task;
        var c = Rig.Activate("c");

        await c.Look();
        Assert.Equal("\"0:\"", await c.Ask("show"));
        release.SetResult();
        await first;
        await c.Look();
        Assert.Equal("\"1: 1\"", await c.Ask("show"));
    }

    [Fact]
    public async Task Messages_TakenButTheTurnRanOutOfTime_AreNotSuspects()
    {
        await PayAsync(1, 2, 3, 4);
        Assert.NotNull(Rig.Store.Get<Suspects>().TryBegin(MailStep.RunAlone, wasInvited: false)); // so that no suspect could run
        Rig.OnDeposit = (cents, _) =>
        {
            Rig.Clock.Advance(cents == 1 ? 2 * MailRules.TurnTime : default);
            return Task.CompletedTask;
        };

        await Receiver.Look();
        await Receiver.Look();

        Assert.Equal("\"10: 1 2 3 4\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task Messages_ReleasedToTheNextOwner_AreNotSuspects()
    {
        await PayAsync(1, 2);
        Rig.OnDeposit = (_, _) =>
        {
            Rig.Clock.Advance(TimeSpan.FromMilliseconds(60));
            return Task.CompletedTask;
        };
        await Receiver.Look();
        await Receiver.Content.StopAsync(new(DeactivationReason.Idle, TimeSpan.FromMinutes(1), TimeProvider.System));
        Assert.NotNull(Rig.Store.Get<Suspects>().TryBegin(MailStep.RunAlone, wasInvited: false)); // so that no suspect could run

        var next = Rig.Activate("b");
        await next.Look();
        Assert.Equal("\"3: 1 2\"", await next.Ask("show"));
    }

    [Fact]
    public void Unfinished_AfterEarlierMessagesWereRemoved_KeepsTheOrder()
    {
        var taken = new TakenMessages();
        WorkRow[] messages = [.. Enumerable.Range(1, 6).Select(seq => new WorkRow(new("account", "a"), new(seq, "deposit", [])))];
        Array.ForEach(messages[..3], message => taken.Track(message));
        Array.ForEach(messages[..3], message => taken.Remove(message.Name));
        Array.ForEach(messages[3..], message => taken.Track(message));

        Assert.Equal([4, 5, 6], taken.Unfinished.Select(entry => entry.Message.Seq));
    }

    [Fact]
    public async Task Message_TurnIsCanceledRepeatedly_DoesNotCountAsFailed()
    {
        await PayAsync(1);
        for (var node = 0; node < 8; node++)
        {
            using var stop = new CancellationTokenSource();
            Rig.OnDeposit = async (_, cancellation) =>
            {
                await stop.CancelAsync();
                cancellation.ThrowIfCancellationRequested();
            };
            Assert.StartsWith("Rejected Moved", await Rig.Activate("b").Look(stop.Token), StringComparison.Ordinal);
        }

        Rig.OnDeposit = (_, _) => Task.CompletedTask;
        await Receiver.Look();
        Assert.Equal("\"1: 1\"", await Receiver.Ask("show"));
    }

    /// <summary>Runs a mailbox turn on a new owner, which crashes in a deposit of the given amount. Returns whether it crashed.</summary>
    private async Task<bool> RunTurnAndCrashAsync(int crashAtCents, string key = "b")
    {
        var crashed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Rig.OnDeposit = (cents, _) =>
        {
            if (cents != crashAtCents)
            {
                return Task.CompletedTask;
            }

            crashed.TrySetResult();
            return new TaskCompletionSource().Task;
        };
        await Task.WhenAny(Rig.Activate(key).Look(), crashed.Task);
        if (crashed.Task.IsCompleted)
        {
            Rig.EndProcess();
        }

        Rig.Clock.Advance(MailRules.ParkGracePeriod);
        return crashed.Task.IsCompleted;
    }
}
