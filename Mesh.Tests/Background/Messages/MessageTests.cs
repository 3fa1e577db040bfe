using Mesh.Background;
using Mesh.Storage;
using Mesh.Tests.Keys;
using Mesh.Tests.Support;

namespace Mesh.Tests.Background;

/// <summary>Messages between keys with a store: their order, their failures, and owners that follow each other.</summary>
[Fast]
public sealed class MessageTests : MailTest
{
    [Fact]
    public async Task AMessageTakesEffectOnceAndInItsOrder()
    {
        await PayAsync(1, 2, 3);

        Assert.Equal("", await Receiver.Look());
        Assert.Equal("", await Receiver.Look());

        Assert.Equal("\"6: 1 2 3\"", await Receiver.Ask("show"));
        Assert.Equal("\"6: 1 2 3\"", await Rig.Activate("b").Ask("show"));
        Assert.Equal("\"-6:\"", await Sender.Ask("show"));
    }

    [Fact]
    public async Task SeveralShareACommit()
    {
        await Receiver.Look();
        await PayAsync(1, 2, 3);
        var before = Rig.Database.Commits;

        await Receiver.Look();

        Assert.Equal(before + 1, Rig.Database.Commits);
    }

    [Fact]
    public async Task AMethodThatFailsSendsNothing()
    {
        await Assert.ThrowsAsync<TimeoutException>(() => Sender.Ask("transfer", """{"to":"b","cents":5,"fails":true}"""));

        await Receiver.Look();
        Assert.Equal("\"0:\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task AMethodThatOnlyReadsCantSend() =>
        Assert.Contains(
            "[ReadOnly]",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => Sender.Ask("sendAnyway"))).Message,
            StringComparison.Ordinal);

    [Fact]
    public async Task AMessageThatFailsStepsAsideAndComesAgain()
    {
        Rig.OnDeposit = (cents, _) => cents == 2 ? throw new TimeoutException("as asked") : Task.CompletedTask;
        await PayAsync(1, 2, 3);
        await Receiver.Look();
        Assert.Equal("\"4: 1 3\"", await Receiver.Ask("show"));

        Rig.OnDeposit = (_, _) => Task.CompletedTask;
        await Receiver.Look();
        Assert.Equal("\"4: 1 3\"", await Receiver.Ask("show"));

        Rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await Receiver.Look();
        Assert.Equal("\"6: 1 3 2\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task AfterTenTriesItIsParked()
    {
        var tries = 0;
        Rig.OnDeposit = (_, _) => ++tries > 0 ? throw new TimeoutException("as asked") : Task.CompletedTask;
        await PayAsync(1);

        for (var look = 0; look < 20; look++)
        {
            await Receiver.Look();
            Rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(10, tries);
    }

    [Theory]
    [InlineData("""{"last":[{"cents":7,"by":"carl"}]}""")] // this version can't change it
    [InlineData("""{"cents":"seven"}""")] // nor read this
    public async Task WhereOnlyANewerVersionCanChangeTheStateItWaitsForThat(string stored)
    {
        await PayAsync(1);
        await Rig.StoreAsync("b", stored);
        Rig.View = NewerVersionTests.ViewOf("5-1", "6-2", "account");
        for (var look = 0; look < 12; look++)
        {
            await Receiver.Look();
            Rig.Clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Empty(await Rig.Store.Store.ListParkedAsync("account"));

        await Rig.StoreAsync("b", """{"cents":7}""");
        var next = Rig.Activate("b");
        await next.Look();
        Assert.Equal("\"8: 1\"", await next.Ask("show"));
    }

    [Fact]
    public async Task WhereNoVersionCanReadTheStateItIsParkedAfterTenTries()
    {
        await PayAsync(1);
        await Rig.StoreAsync("b", """{"cents":"seven"}""");
        for (var look = 0; look < 20; look++)
        {
            Assert.Equal("", await Receiver.Look());
            Rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(10, WorkRow.From(Assert.Single(await Rig.Store.Store.ListParkedAsync("account"))).Tries.All);
    }

    [Fact]
    public async Task AMethodThatDoesNotEndIsCancelledAndTriedAgain()
    {
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Rig.OnDeposit = (_, cancellation) =>
        {
            began.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellation);
        };
        await PayAsync(1);
        var looking = Receiver.Look();
        await began.Task;
        Rig.Clock.Advance(TimeSpan.FromSeconds(21));
        await looking;

        Rig.OnDeposit = (_, _) => Task.CompletedTask;
        Rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await Receiver.Look();
        Assert.Equal("\"1: 1\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task AKeyThatIsToBeServedElsewhereLeavesItsMailToTheNextOwner()
    {
        await PayAsync(1, 2);
        using var stop = new CancellationTokenSource();
        var leaving = Rig.Activate("b", stop.Token);
        await leaving.Look();
        await PayAsync(3, 4);
        Rig.OnDeposit = (_, _) => stop.CancelAsync();

        await leaving.Look(); // what runs ends
        Assert.StartsWith("Rejected Moved", await leaving.Look(), StringComparison.Ordinal);
        Assert.Equal("\"6: 1 2 3\"", await Receiver.Ask("show"));

        await Receiver.Look();
        Assert.Equal("\"10: 1 2 3 4\"", await Receiver.Ask("show"));
    }

    [Fact]
    public async Task CallersNeedNotWaitUntilAllMailIsDone()
    {
        await Receiver.Look();
        await PayAsync(1, 2, 3);
        Rig.OnDeposit = (_, _) =>
        {
            Rig.Clock.Advance(TimeSpan.FromMilliseconds(60));
            return Task.CompletedTask;
        };

        await Receiver.Look();

        Assert.Equal("\"1: 1\"", await Receiver.Ask("show"));
    }

    [Theory]
    [InlineData(20_000, 0)] // as many characters: more than a key may have
    [InlineData(20_000, 30)] // two of them outlast a turn
    [InlineData(0, 0)] // the state can't be written
    public async Task WhatCantBeStoredFailsAlone(int cents, int milliseconds)
    {
        await Receiver.Look();
        await PayAsync(1, cents, 3);
        Rig.OnDeposit = (_, _) =>
        {
            Rig.Clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
            return Task.CompletedTask;
        };

        for (var look = 0; look < 20; look++)
        {
            await Receiver.Look();
            Rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal("\"4: 1 3\"", await Receiver.Ask("show"));
        Assert.Single(await Rig.Store.Store.ListParkedAsync("account"));
    }

    [Fact]
    public async Task AMethodThatOutlastsItsTurnHasFailed()
    {
        await PayAsync(1);
        for (var look = 0; look < MailRetries.Default.MaxAttempts; look++)
        {
            using var turn = new CancellationTokenSource(MailRules.GetTurnTimeout(TimeSpan.FromSeconds(20)), Rig.Clock);
            Rig.OnDeposit = (_, _) =>
            {
                Rig.Clock.Advance(MailRules.GetTurnTimeout(TimeSpan.FromSeconds(20)));
                return Task.CompletedTask;
            };
            await Receiver.Look(turn.Token);
            Rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Single(await Rig.Store.Store.ListParkedAsync("account"));
    }

    [Fact]
    public async Task WhileRemindersAreHeldOneThatHasFailedDoesNotComeWithANewOne()
    {
        await using var rig = await MailRig.StartAsync(holdsReminders: true);
        var (sender, receiver) = (rig.Activate("a"), rig.Activate("b"));
        rig.OnDeposit = (_, _) => throw new TimeoutException("as asked");
        await sender.Ask("transfer", """{"to":"b","cents":1}""");
        await receiver.Look();

        rig.OnDeposit = (_, _) => Task.CompletedTask;
        rig.Clock.Advance(TimeSpan.FromMinutes(10));
        await sender.Ask("transfer", """{"to":"b","cents":2}""");
        await receiver.Look();

        Assert.Equal("\"2: 2\"", await receiver.Ask("show"));
        rig.Clock.Advance(TimeSpan.FromMinutes(1));
        var retried = Assert.Single(await rig.Store.Store.TakeAsync(new(new("account", "b"), Limit: 2), default));
        Assert.Equal((WorkState.Retrying, 1, 0), (retried.State, retried.Failures, retried.Crashes));
    }

    [Fact]
    public async Task AnOwnerThatAnotherOneFollowedConsumesNothing()
    {
        await PayAsync(1);
        var next = Rig.Activate("b");
        Rig.OnDeposit = async (_, _) =>
        {
            Rig.OnDeposit = (_, _) => Task.CompletedTask;
            await next.Look(CancellationToken.None);
        };

        Assert.StartsWith("Unknown StoreUnavailable", await Receiver.Look(), StringComparison.Ordinal);
        Assert.Equal("\"1: 1\"", await next.Ask("show"));
    }
}
