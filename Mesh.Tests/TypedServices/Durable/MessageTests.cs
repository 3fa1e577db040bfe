using Mesh.TypedServices;

namespace Mesh.Tests.TypedServices.Durable;

/// <summary>Messages between keys with a store, whatever becomes of their methods and their nodes.</summary>
public sealed class MessageTests : IAsyncLifetime
{
    private MailRig _rig = null!;
    private Account _a = null!;
    private Account _b = null!;

    public async Task InitializeAsync()
    {
        _rig = await MailRig.StartAsync();
        (_a, _b) = (_rig.Activate("a"), _rig.Activate("b"));
    }

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    [Fact]
    public async Task AMessageTakesEffectOnceAndInItsOrder()
    {
        await PayAsync(1, 2, 3);

        Assert.Equal("", await _b.Look());
        Assert.Equal("", await _b.Look());

        Assert.Equal("\"6: 1 2 3\"", await _b.Ask("show"));
        Assert.Equal("\"6: 1 2 3\"", await _rig.Activate("b").Ask("show"));
        Assert.Equal("\"-6:\"", await _a.Ask("show"));
    }

    [Fact]
    public async Task SeveralShareACommit()
    {
        await _b.Look();
        await PayAsync(1, 2, 3);
        var before = _rig.Database.Commits;

        await _b.Look();

        Assert.Equal(before + 1, _rig.Database.Commits);
    }

    [Fact]
    public async Task AMethodThatFailsSendsNothing()
    {
        await Assert.ThrowsAsync<TimeoutException>(() => _a.Ask("transfer", """{"to":"b","cents":5,"fails":true}"""));

        await _b.Look();
        Assert.Equal("\"0:\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task AMethodThatOnlyReadsCantSend() =>
        Assert.Contains("[ReadOnly]", (await Assert.ThrowsAsync<InvalidOperationException>(() => _a.Ask("sendAnyway"))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task AMessageThatFailsStepsAsideAndComesAgain()
    {
        _rig.OnDeposit = (cents, _) => cents == 2 ? throw new TimeoutException("as asked") : Task.CompletedTask;
        await PayAsync(1, 2, 3);
        await _b.Look();
        Assert.Equal("\"4: 1 3\"", await _b.Ask("show"));

        _rig.OnDeposit = (_, _) => Task.CompletedTask;
        await _b.Look();
        Assert.Equal("\"4: 1 3\"", await _b.Ask("show"));

        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await _b.Look();
        Assert.Equal("\"6: 1 3 2\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task AfterTenTriesItIsParked()
    {
        var tries = 0;
        _rig.OnDeposit = (_, _) => ++tries > 0 ? throw new TimeoutException("as asked") : Task.CompletedTask;
        await PayAsync(1);

        for (var look = 0; look < 20; look++)
        {
            await _b.Look();
            _rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(10, tries);
    }

    [Theory]
    [InlineData("""{"last":[{"cents":7,"by":"carl"}]}""")] // this version can't change it
    [InlineData("""{"cents":"seven"}""")] // nor read this
    public async Task WhereOnlyANewerVersionCanChangeTheStateItWaitsForThat(string stored)
    {
        await PayAsync(1);
        await _rig.StoreAsync("b", stored);
        _rig.View = NewerVersionTests.ViewOf("5-1", "6-2", "account");
        for (var look = 0; look < 12; look++)
        {
            await _b.Look();
            _rig.Clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Empty(await _rig.Store.Store.Archive.ListParkedAsync("account", 0, 10));

        await _rig.StoreAsync("b", """{"cents":7}""");
        var next = _rig.Activate("b");
        await next.Look();
        Assert.Equal("\"8: 1\"", await next.Ask("show"));
    }

    [Fact]
    public async Task WhereNoVersionCanReadTheStateItIsParkedAfterTenTries()
    {
        await PayAsync(1);
        await _rig.StoreAsync("b", """{"cents":"seven"}""");
        for (var look = 0; look < 20; look++)
        {
            Assert.Equal("", await _b.Look());
            _rig.Clock.Advance(TimeSpan.FromMinutes(10));
        }

        Assert.Equal(10, Assert.Single(await _rig.Store.Store.Archive.ListParkedAsync("account", 0, 10)).Message.Tried.All);
    }

    [Fact]
    public async Task AMethodThatDoesNotEndIsCancelledAndTriedAgain()
    {
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _rig.OnDeposit = (_, cancellation) =>
        {
            began.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellation);
        };
        await PayAsync(1);
        var looking = _b.Look();
        await began.Task;
        _rig.Clock.Advance(TimeSpan.FromSeconds(21));
        await looking;

        _rig.OnDeposit = (_, _) => Task.CompletedTask;
        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await _b.Look();
        Assert.Equal("\"1: 1\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task OneThatEndsTwoProcessesIsParked()
    {
        var begun = 0;
        await PayAsync(1);
        for (var node = 0; node < 8; node++)
        {
            var running = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _rig.OnDeposit = (_, _) =>
            {
                begun++;
                running.SetResult();
                return new TaskCompletionSource().Task; // the node is gone
            };
            await Task.WhenAny(_rig.Activate("b").Look(), running.Task);
            _rig.EndProcess();
            _rig.Clock.Advance(MailRules.EndIsKnownAfter);
        }

        Assert.Equal(2, begun);
        Assert.Equal(2, Assert.Single(await _rig.Store.Store.Archive.ListParkedAsync("account", 0, 10)).Message.Tried.All);
    }

    [Fact]
    public async Task ASuspectThatStillRunsOnTheFormerOwnerIsNotParked()
    {
        await PayAsync(1, 2);
        await LookAndDieAsync(of: 1);
        var (running, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        _rig.OnDeposit = (_, _) => running.TrySetResult() ? go.Task : Task.CompletedTask;
        var former = Task.Run(() => _b.Look());
        await running.Task;

        var next = _rig.Activate("b");
        await next.Look();
        Assert.Empty(await _rig.Store.Store.Archive.ListParkedAsync("account", 0, 10));

        go.SetResult();
        await former;
        await next.Content.StopAsync(new(DeactivationReason.Idle, TimeSpan.FromMinutes(1), TimeProvider.System)); // it must not undo that end
        var last = _rig.Activate("b");
        await last.Look();
        Assert.Equal("\"3: 1 2\"", await last.Ask("show"));
    }

    [Fact]
    public async Task ThoseThatWereUnderWayBesideItAreDone()
    {
        await PayAsync(1, 2, 3);
        for (var node = 0; node < 4; node++)
        {
            await LookAndDieAsync(of: 2);
        }

        Assert.Equal("\"4: 1 3\"", await _rig.Activate("b").Ask("show"));
    }

    [Fact]
    public async Task OneNodeRunsOneSuspectAtATime()
    {
        await PayAsync(1);
        await _a.Ask("transfer", """{"to":"c","cents":1}""");
        await LookAndDieAsync(of: 1);
        await LookAndDieAsync(of: 1, key: "c");
        var (running, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        _rig.OnDeposit = (_, _) =>
        {
            running.TrySetResult();
            return go.Task;
        };
        var first = Task.Run(() => _b.Look());
        await running.Task;
        var c = _rig.Activate("c");

        await c.Look();
        Assert.Equal("\"0:\"", await c.Ask("show"));
        go.SetResult();
        await first;
        await c.Look();
        Assert.Equal("\"1: 1\"", await c.Ask("show"));
    }

    [Fact]
    public async Task WhatATurnHasTakenAndHadNoTimeForIsNoSuspect()
    {
        await PayAsync(1, 2, 3, 4);
        Assert.True(_rig.Store.Suspects.TryBegin()); // so that no suspect could run
        _rig.OnDeposit = (cents, _) =>
        {
            _rig.Clock.Advance(cents == 1 ? 2 * MailRules.TurnTime : default);
            return Task.CompletedTask;
        };

        await _b.Look();
        await _b.Look();

        Assert.Equal("\"10: 1 2 3 4\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task WhatANodeLeavesToTheNextOwnerIsNoSuspect()
    {
        await PayAsync(1, 2);
        _rig.OnDeposit = (_, _) =>
        {
            _rig.Clock.Advance(TimeSpan.FromMilliseconds(60));
            return Task.CompletedTask;
        };
        await _b.Look();
        await _b.Content.StopAsync(new(DeactivationReason.Idle, TimeSpan.FromMinutes(1), TimeProvider.System));
        Assert.True(_rig.Store.Suspects.TryBegin()); // so that no suspect could run

        var next = _rig.Activate("b");
        await next.Look();
        Assert.Equal("\"3: 1 2\"", await next.Ask("show"));
    }

    [Fact]
    public async Task WhatAnInterruptedNodeHasNotDoneIsNoFailure()
    {
        await PayAsync(1);
        for (var node = 0; node < 8; node++)
        {
            using var stop = new CancellationTokenSource();
            _rig.OnDeposit = async (_, cancellation) =>
            {
                await stop.CancelAsync();
                cancellation.ThrowIfCancellationRequested();
            };
            Assert.StartsWith("Rejected Moved", await _rig.Activate("b").Look(stop.Token), StringComparison.Ordinal);
        }

        _rig.OnDeposit = (_, _) => Task.CompletedTask;
        await _b.Look();
        Assert.Equal("\"1: 1\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task AKeyThatIsToBeServedElsewhereLeavesItsMailToTheNextOwner()
    {
        await PayAsync(1, 2);
        using var stop = new CancellationTokenSource();
        var leaving = _rig.Activate("b", stop.Token);
        await leaving.Look();
        await PayAsync(3, 4);
        _rig.OnDeposit = (_, _) => stop.CancelAsync();

        await leaving.Look(); // what runs ends
        Assert.StartsWith("Rejected Moved", await leaving.Look(), StringComparison.Ordinal);
        Assert.Equal("\"6: 1 2 3\"", await _b.Ask("show"));

        await _b.Look();
        Assert.Equal("\"10: 1 2 3 4\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task CallersNeedNotWaitUntilAllMailIsDone()
    {
        await _b.Look();
        await PayAsync(1, 2, 3);
        _rig.OnDeposit = (_, _) =>
        {
            _rig.Clock.Advance(TimeSpan.FromMilliseconds(60));
            return Task.CompletedTask;
        };

        await _b.Look();

        Assert.Equal("\"1: 1\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task WhatTheStoreDoesNotAcceptFailsAlone()
    {
        await _b.Look();
        await PayAsync(1, 20_000, 3); // as many characters: more than a key may have

        await _b.Look();

        Assert.Equal("\"4: 1 3\"", await _b.Ask("show"));
    }

    [Fact]
    public async Task AnOwnerThatAnotherOneFollowedConsumesNothing()
    {
        await PayAsync(1);
        var next = _rig.Activate("b");
        _rig.OnDeposit = async (_, _) =>
        {
            _rig.OnDeposit = (_, _) => Task.CompletedTask;
            await next.Look(CancellationToken.None);
        };

        Assert.StartsWith("Unknown StoreUnavailable", await _b.Look(), StringComparison.Ordinal);
        Assert.Equal("\"1: 1\"", await next.Ask("show"));
    }

    /// <summary>Lets a new owner of a key look at its mail, and end when it runs a deposit of so many cents.</summary>
    private async Task LookAndDieAsync(int of, string key = "b")
    {
        var died = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _rig.OnDeposit = (cents, _) =>
        {
            if (cents != of)
            {
                return Task.CompletedTask;
            }

            died.TrySetResult();
            return new TaskCompletionSource().Task;
        };
        await Task.WhenAny(_rig.Activate(key).Look(), died.Task);
        _rig.EndProcess();
        _rig.Clock.Advance(MailRules.EndIsKnownAfter);
    }

    private async Task PayAsync(params int[] cents)
    {
        foreach (var one in cents)
        {
            Assert.Equal("", await _a.Ask("transfer", $$"""{"to":"b","cents":{{one}}}"""));
        }
    }
}
