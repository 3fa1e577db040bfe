using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>
/// Each test deploys new code for an instance that waits for an approval, and counts the side effects. A program is a list of words:
/// a step, <c>=result</c> for a step with a result, <c>~sleep</c>, <c>&gt;message</c>, <c>@call</c>, <c>?change:word</c> and <c>wait</c>.
/// </summary>
public sealed class CodeChangeTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Theory]
    [InlineData("a b wait", "a b wait c", "a b c")] // anything ahead
    [InlineData("a b wait c", "a b wait d", "a b d")]
    [InlineData("a b wait", "b a wait", "a b")] // another order
    [InlineData("a wait", "a b wait", "a b")] // a step without a result is added
    [InlineData("a b wait", "x a y z b wait", "a b x y z")]
    [InlineData("a wait b", "b a wait", "a b")] // moved to an earlier place
    [InlineData("a wait", "?v2:b a wait ?v3:c", "a c")] // guarded
    [InlineData("a wait", "?v2:=r ?v2:~s a wait", "a")]
    public async Task CompatibleChange_GoesOn(string before, string after, string effects)
    {
        await ChangeAsync<SecondBuild>(before, after);

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(effects, string.Join(' ', Effects));
    }

    [Theory]
    [InlineData("a wait", "=r a wait", "asks for 'r', and no longer for 'a'")] // an awaited result is added
    [InlineData("a wait", "a ~s wait", "asks for 's', and no longer for 'wait'")]
    [InlineData("a b wait", "a wait", "[Retired(\"b\")]")] // removed, or avoided by a condition
    [InlineData("a b wait", "a wait b", "no longer asks for 'b'")] // moved to a later place
    [InlineData("charge wait", "bill wait", "asks for 'bill', and no longer for 'charge'")] // renamed
    [InlineData("a wait", "~a wait", "as Sleep, but the instance has it as Step")] // another kind
    [InlineData(">a wait", "a wait", "as Step, but the instance has it as Send")]
    [InlineData("a wait", "=a wait", "cannot be read as")] // an unreadable type
    public async Task IncompatibleChange_BlocksWithoutAnEffect_AndARollbackRepairsIt(string before, string after, string reason)
    {
        await ChangeAsync<SecondBuild>(before, after);
        var effects = Effects;

        var status = await SettleAsync();
        Assert.Equal(WorkflowPhase.Blocked, status.Phase);
        Assert.Contains(reason, status.Error!.Message, StringComparison.Ordinal);

        await DeployAsync<FirstBuild>(Program(before));
        await Operations.ResumeAsync("job", Key, default);
        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(effects, Effects);
        Assert.Equal(before.Split(' ').Where(word => word != "wait" && char.IsLetter(word[0])), Effects);
    }

    [Theory]
    [InlineData("a old1 old2 b wait", "a b wait", "a old1 old2 b")] // removed
    [InlineData("a old wait", "a wait b old c", "a old b c")] // moved to a later place, where it gets its recorded outcome
    [InlineData("a old wait", "a b wait", "a old b")] // replaced
    public async Task RetiredOperation_GoesOn(string before, string after, string effects)
    {
        await ChangeAsync<RetiringBuild>(before, after);

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(effects, string.Join(' ', Effects));
    }

    [Fact]
    public async Task RenamedStep_DoesNotRunTwice()
    {
        await ChangeAsync<SecondBuild>("charge wait", "bill wait");

        await SettleAsync();

        Assert.Equal(["charge"], Effects);
    }

    [Fact]
    public async Task RemovedOpenWait_Blocks()
    {
        await ChangeAsync<SecondBuild>("a wait", "a ~s b");

        AssertBlocked(await SettleAsync(), "code-mismatch", "no longer for 'wait'");
        Assert.Equal(["a"], Effects);
    }

    [Fact]
    public async Task AddedStep_RunsLateAndIsShownAsSuch()
    {
        await ChangeAsync<SecondBuild>("a wait", "b a wait");

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a", "b"], Effects);
        Assert.Equal("b", Assert.Single(await Job.GetHistoryAsync(), entry => entry.IsLate).Name);
        Assert.True(IsLogged("Catching up", "'b'"));
    }

    [Fact]
    public async Task AddedMessagesAndCalls_TakeEffectOnce()
    {
        await ChangeAsync<SecondBuild>(">m a wait", ">m >n a @c >o wait ~s");

        Assert.Equal("done", await CompleteAsync());
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(4, (await Cluster.Get<IStock>("tea").Read()).Reserved);
        Assert.Equal(["a"], Effects);
    }

    [Fact]
    public async Task AddedStep_ThatFails_BlocksWithoutCompensatingUntilItIsResumed()
    {
        var isDown = true;
        await StartAsync(Program("a wait"));
        await SettleAsync();
        await DeployAsync<SecondBuild>(async run =>
        {
            try
            {
                await run.Context.StepAsync("notify", _ => Record(isDown ? throw MeshException.Refused("down", "It is down.") : "notify"));
                return await Program("a wait")(run);
            }
            catch (MeshException)
            {
                await Step(run.Context, "compensate");
                throw;
            }
        });
        await Job.Approve(new());

        AssertBlocked(await SettleAsync(), "catch-up-failed", "'notify'", "It is down.");
        isDown = false;
        await Operations.ResumeAsync("job", Key, default);

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a", "notify"], Effects);
    }

    [Fact]
    public async Task OpenStep_MovedBeforeARecordedOne_RunsOnce()
    {
        var isDown = true;
        Task Flaky(Run run) => run.Context.StepAsync("b", _ => Record(isDown ? throw new IOException() : "b"));
        await StartAsync(async run =>
        {
            await Step(run.Context, "a");
            await Flaky(run);
            return "done";
        });
        await SettleAsync();

        await DeployAsync<SecondBuild>(async run =>
        {
            await Flaky(run);
            return await Program("a")(run);
        });
        isDown = false;

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a", "b"], Effects);
    }

    [Fact]
    public async Task ChangedBodiesTimesAndResultTypes_GoOn_AndOpenWaitsKeepTheirTimes()
    {
        var began = Clock.GetUtcNow();
        await StartAsync(async run =>
        {
            await run.Context.StepAsync("quote", _ => new Shortage(7));
            await run.Context.SleepAsync("pause", Day);
            return "old";
        });
        await SettleAsync();

        await DeployAsync<SecondBuild>(async run =>
        {
            var quote = await run.Context.StepAsync("quote", Quote (_) => throw new InvalidOperationException("It ran again."), new() { MaxAttempts = 1 });
            await run.Context.SleepAsync("pause", 5 * Day);
            return $"{quote.Available} {quote.Currency}";
        });

        Assert.Equal("7 EUR", await CompleteAsync());
        Assert.Equal(began + Day, Clock.GetUtcNow());
    }

    [Fact]
    public async Task Timeout_AddedBesideAnOpenWait_BeginsNow()
    {
        await StartAsync(Program("a wait"));
        await Cluster.RunFor(Job, 10 * Day);
        await DeployAsync<SecondBuild>(async run =>
        {
            await Step(run.Context, "a");
            await Task.WhenAny(run.Context.ReceiveAsync<Approval>("wait"), run.Context.SleepAsync("timeout", Day));
            return "done";
        });

        var status = await Operations.ResumeAsync("job", Key, default);

        Assert.Equal(Clock.GetUtcNow() + Day, status.Open.Single(open => open.Name == "timeout").DueAt);
        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a"], Effects);
    }

    [Fact]
    public async Task ChangedCondition_AfterACompensation_DoesNotShip()
    {
        async Task<string> Order(Run run, int limit)
        {
            await Step(run.Context, await run.Context.StepAsync("score", _ => 50) > limit ? "release" : "ship");
            return await Program("wait")(run);
        }

        await StartAsync(run => Order(run, limit: 10));
        await SettleAsync();
        await DeployAsync<SecondBuild>(run => Order(run, limit: 90));
        await Job.Approve(new());

        AssertBlocked(await SettleAsync(), "code-mismatch", "asks for 'ship', and no longer for 'release'");
        Assert.Equal(["release"], Effects);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OldCode_MeetingWhatNewCodeHasRecorded_BlocksUnlessTheSettingRetiresIt(bool isRetired)
    {
        await StartAsync(Program("a added wait"));
        await SettleAsync();
        Configure = mesh => mesh.Set("mesh.workflows.retired", isRetired ? "job:add*" : "other:added");
        await DeployAsync<SecondBuild>(Program("a wait"));
        await Job.Approve(new());

        Assert.Equal(isRetired ? WorkflowPhase.Completed : WorkflowPhase.Blocked, (await SettleAsync()).Phase);
        Assert.Equal(!isRetired, IsLogged("has no effect", "other:added"));
        if (!isRetired)
        {
            await DeployAsync<FirstBuild>(Program("a added wait"));
            await Operations.ResumeAsync("job", Key, default);
        }

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a", "added"], Effects);
    }

    [Theory]
    [InlineData("?psp:charge2 wait", "job:charge2")]
    [InlineData("?psp:wait", "")]
    public async Task OldCode_AfterARollback_DoesNotCatchUpWhatNewCodeHasReplaced(string newer, string retired)
    {
        await StartAsync(Program(newer));
        await SettleAsync();
        Configure = mesh => mesh.Set("mesh.workflows.retired", retired);
        await DeployAsync<SecondBuild>(Program("charge wait"));
        await Job.Approve(new());

        AssertBlocked(await SettleAsync(), "code-mismatch", "would catch up 'charge'");
        Assert.DoesNotContain("charge", Effects);
    }

    [Fact]
    public async Task RemovedGuard_GoesOn()
    {
        await ChangeAsync<SecondBuild>("?v2:a wait", "a wait");

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["a"], Effects);
    }

    [Fact]
    public async Task RetiredCall_ThatWasBeingCaughtUp_DoesNotStopTheTimers()
    {
        await StartAsync(Program("a ~s"));
        await SettleAsync();
        await Cluster.Get<IStock>("tea").SetOutOfOrder(true);
        await DeployAsync<SecondBuild>(Program("@old a ~s"));
        await Operations.ResumeAsync("job", Key, default);
        await DeployAsync<RetiringBuild>(Program("a ~s"));
        await Operations.ResumeAsync("job", Key, default);

        Clock.Advance(Day);

        await WaitForStatusAsync(status => status.Result == "done");
    }

    [Fact]
    public async Task AddedStep_InAnInstanceThatIsCompensating_RunsToItsEnd()
    {
        async Task<string> Compensate(Run run)
        {
            await run.Context.SleepAsync("pause", Day, run.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return await Program("wait")(run);
        }

        await StartAsync(Compensate);
        await Job.CancelAsync();
        await DeployAsync<SecondBuild>(async run =>
        {
            await run.Context.StepAsync("slow", step => Task.Delay(TimeSpan.FromSeconds(20), run.Clock, step.CancellationToken), cancellationToken: run.Token);
            return await Compensate(run);
        });

        await Job.Approve(new());
        await Job.Approve(new());

        Assert.Equal("done", (await Cluster.RunFor(Job, TimeSpan.FromSeconds(25))).Result);
    }

    private async Task ChangeAsync<TBuild>(string before, string after)
        where TBuild : class
    {
        await StartAsync(Program(before));
        await SettleAsync();
        await DeployAsync<TBuild>(Program(after));
        await Job.Approve(new());
    }

    private Script Program(string words) => async run =>
    {
        foreach (var word in words.Split(' '))
        {
            await RunAsync(run.Context, word);
        }

        return "done";
    };

    private Task RunAsync(IWorkflowContext context, string word)
    {
        if (word[0] == '>')
        {
            context.To<IStock>("tea").Send(word[1..], stock => stock.Reserve(1));
            return Task.CompletedTask;
        }

        return word[0] switch
        {
            '=' => context.StepAsync(word[1..], _ => Effects.Length),
            '~' => context.SleepAsync(word[1..], Day),
            '@' => context.To<IStock>("tea").CallAsync(word[1..], stock => new ValueTask(stock.Reserve(1).AsTask())),
            '?' when word.Split(':') is [var change, var guarded] => context.IsChanged(change) ? RunAsync(context, guarded) : Task.CompletedTask,
            _ => word == "wait" ? context.ReceiveAsync<Approval>(word) : Step(context, word),
        };
    }

    private sealed record Quote(int Available, string Currency = "EUR");
}
