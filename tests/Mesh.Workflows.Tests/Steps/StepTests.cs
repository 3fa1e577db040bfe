using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class StepTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task Step_OfEachShape_RunsOnceAndReturnsItsResult()
    {
        await StartAsync(async run =>
        {
            var sum = await run.Context.StepAsync("sync", _ => 1)
                + await run.Context.StepAsync("task", _ => Task.FromResult(2))
                + await run.Context.StepAsync("value task", _ => ValueTask.FromResult(4))
                + await run.Context.StepAsync("async", async _ => await Task.Run(() => 8), run.Token);
            await run.Context.StepAsync("action", _ => Record("action"));
            await run.Context.StepAsync("void value task", _ => ValueTask.CompletedTask, run.Token);
            return $"{run.Input} {sum}";
        });

        Assert.Equal("input 15", await CompleteAsync());
        Assert.Equal("input 15", await Job.GetResultAsync());
        Assert.Equal(["action"], Effects);
        Assert.Equal(["start", "sync", "task", "value task", "async", "action", "void value task"], await ReadHistoryAsync());
    }

    [Fact]
    public async Task Step_ThatThrows_IsRetriedWithDoublingPausesAndOneId()
    {
        var began = Clock.GetUtcNow();
        var ids = new HashSet<string>();
        await StartAsync(run => run.Context.StepAsync("ship", step =>
        {
            ids.Add(step.Id);
            Record($"{step.Attempt} after {(Clock.GetUtcNow() - began).TotalSeconds}");
            return step.Attempt < 4 ? throw new HttpRequestException("no route") : "shipped";
        }));

        var waiting = Assert.Single((await SettleAsync()).Open);
        Assert.Equal((1, false, began.AddSeconds(1)), (waiting.FailedAttempts, waiting.IsRunning, waiting.DueAt));
        Assert.Contains("no route", waiting.LastError!.Message, StringComparison.Ordinal);
        Assert.Equal("shipped", await CompleteAsync());
        Assert.Equal(["1 after 0", "2 after 1", "3 after 3", "4 after 7"], Effects);
        Assert.True(Guid.TryParse(Assert.Single(ids), out _));
    }

    [Fact]
    public async Task Step_ThatKeepsThrowing_FailsAsMeshExceptionAndNotAsItsOwnType()
    {
        await StartAsync(async run =>
        {
            try
            {
                return await run.Context.StepAsync("ship", string (_) => throw new HttpRequestException("secret"), new() { MaxAttempts = 2 });
            }
            catch (HttpRequestException)
            {
                return "caught by its own type";
            }
            catch (MeshException exception)
            {
                return $"{exception.Code}: {exception.Message}";
            }
        });

        Assert.Equal("step-failed: Attempt 2 of 2 of the step 'ship' threw HttpRequestException.", await CompleteAsync());
    }

    [Fact]
    public async Task Step_ThatRefuses_IsNotRetriedAndFailsTheInstanceWithItsDetails()
    {
        await StartAsync(run => run.Context.StepAsync("ship", string (_) =>
        {
            Record("ship");
            throw MeshException.Refused("no-address", "The address is unknown.", new Shortage(7));
        }));

        Assert.Equal(WorkflowPhase.Failed, (await Cluster.RunToEnd(Job)).Phase);
        Assert.Equal(["ship"], Effects);
        var exception = await Assert.ThrowsAsync<MeshException>(() => Job.GetResultAsync());
        Assert.Equal(("no-address", "The address is unknown.", 7), (exception.Code, exception.Message, exception.GetDetails<Shortage>()!.Available));
    }

    [Fact]
    public async Task Step_BeyondItsTimeout_IsCancelledAndRetried()
    {
        await StartAsync(run => run.Context.StepAsync(
            "ship",
            async step =>
            {
                await Task.Delay(step.Attempt == 1 ? Day : TimeSpan.Zero, run.Clock, step.CancellationToken);
                return $"attempt {step.Attempt}";
            },
            new() { Timeout = TimeSpan.FromSeconds(30) }));

        Assert.Equal("attempt 2", await CompleteAsync());
        Assert.True(IsLogged("Step failed", "StepOptions.Timeout"));
    }

    [Fact]
    public async Task Step_ThatIgnoresItsTimeout_IsAbandoned()
    {
        await StartAsync(run => run.Context.StepAsync("ship", _ => new TaskCompletionSource<string>().Task, new() { Timeout = TimeSpan.FromMilliseconds(10), MaxAttempts = 1 }));

        Assert.Equal("step-failed", (await Cluster.RunToEnd(Job)).Error?.Code);
        Assert.True(IsLogged("Step abandoned", "'ship'"));
    }

    [Fact]
    public async Task Steps_InAForLoop_SeeTheirOwnCounter()
    {
        await StartAsync(async run =>
        {
            var steps = new List<Task<int>>();
            for (var index = 0; index < 3; index++)
            {
                steps.Add(run.Context.StepAsync($"item {index}", _ => index));
            }

            return string.Join(' ', await Task.WhenAll(steps));
        });

        Assert.Equal("0 1 2", await CompleteAsync());
    }

    [Fact]
    public async Task Steps_ThatCaptureADeferredQuery_SeeTheirOwnCounter()
    {
        await StartAsync(async run =>
        {
            var steps = new List<Task<string>>();
            for (var remainder = 0; remainder < 3; remainder++)
            {
                var query = Enumerable.Range(0, 6).Where(number => number % 3 == remainder).OrderDescending()
                    .SelectMany(number => new[] { number, remainder }).Skip(0);
                steps.Add(run.Context.StepAsync($"part {remainder}", _ => string.Concat(query)));
            }

            return string.Join(' ', await Task.WhenAll(steps));
        });

        Assert.Equal("3000 4111 5222", await CompleteAsync());
    }

    [Fact]
    public async Task Steps_BeyondTheLimitOfTheNode_WaitForASlot()
    {
        var (running, most) = (new int[1], new int[1]);
        await StartAsync(
            async run => $"{(await Task.WhenAll(Enumerable.Range(0, 12).Select(index => run.Context.StepAsync($"item {index}", RunAsync)))).Length}",
            hocon: "mesh.workflows.steps = 2");

        Assert.Equal("12", await CompleteAsync());
        Assert.Equal(2, most[0]);

        async Task<int> RunAsync(StepContext step)
        {
            var now = Interlocked.Increment(ref running[0]);
            lock (most)
            {
                most[0] = Math.Max(most[0], now);
            }

            await WaitUntilAsync(() => Volatile.Read(ref most[0]) >= 2);
            return Interlocked.Decrement(ref running[0]);
        }
    }

    [Fact]
    public async Task Steps_ThatEndTogether_ShareCommits()
    {
        await StartAsync(
            async run => $"{(await Task.WhenAll(Enumerable.Range(0, 300).Select(index => run.Context.StepAsync($"item {index}", _ => index)))).Sum()}");

        Assert.Equal("44850", await CompleteAsync());
        Assert.InRange(Cluster.Database.Tables.Read(new("job", Key))!.Stored.Version, 2, 299);
    }

    [Fact]
    public async Task Step_OfACommitThatFails_DoesNotRun()
    {
        Configure = mesh => mesh.AddFilter<RejectAfterwards>();
        await StartClusterAsync(async run =>
        {
            await Step(run.Context, "ship");
            return "done";
        });

        await AssertRefusedAsync("rejected", () => Job.StartAsync(RejectAfterwards.Mark));
        await Cluster.Settle();
        await WaitUntilAsync(() => Operations.ActiveSteps == 0);
        Assert.Empty(Effects);

        await Job.StartAsync("input");
        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(["ship"], Effects);
    }

    [Fact]
    public async Task Report_OfAnotherAttempt_IsIgnored()
    {
        var gate = new TaskCompletionSource<string>();
        await StartAsync(run => run.Context.StepAsync("ship", _ => gate.Task));
        var stale = new StepReports([new("replaced", StepEnding.Succeeded) { Value = new("\"stale\"") }], ["replaced too"]);

        var answer = await Cluster.Client.SendAsync("job", Key, stale.ToPayload());
        gate.SetResult("current");

        Assert.Equal("""{"stop":["replaced too"],"obsolete":["replaced too"]}""", System.Text.Encoding.UTF8.GetString(answer.Payload.Span));
        Assert.Equal("current", await CompleteAsync());
    }

    [Fact]
    public async Task Step_OnANodeThatIsKilled_RunsAgainWithTheSameIdAndEarlierStepsDoNot()
    {
        var ids = new List<string>();
        await StartAsync(
            async run =>
            {
                await Step(run.Context, "charge");
                return await run.Context.StepAsync("ship", async step =>
                {
                    ids.Add(step.Id);
                    await Task.Delay(TimeSpan.FromSeconds(5), run.Clock, step.CancellationToken);
                    return $"attempt {step.Attempt}, run {step.Run}";
                });
            },
            nodes: 2);
        await SettleAsync();

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal("attempt 1, run 2", await CompleteAsync());
        Assert.Equal(["charge"], Effects);
        Assert.Equal([ids[0], ids[0]], ids);
        Assert.True(IsLogged("Step lost", "'ship'"));
    }

    [Fact]
    public async Task Step_OfFiveMinutesWhoseKeyMoves_RunsOnce()
    {
        await StartAsync(run => run.Context.StepAsync("ship", async step =>
        {
            Record("begun");
            await Task.Delay(TimeSpan.FromMinutes(5), run.Clock, step.CancellationToken);
            return run.Scoped.IsDisposed ? "its scope has ended" : "shipped";
        }));
        await Cluster.RunFor(Job, TimeSpan.FromSeconds(5));

        await MoveKeyAsync();

        Assert.Equal(WorkflowPhase.Running, (await Cluster.RunFor(Job, TimeSpan.FromSeconds(290))).Phase);
        Assert.Equal(["begun"], Effects);
        Assert.Equal("shipped", await CompleteAsync());
        Assert.Equal(["begun"], Effects);
    }

    [Fact]
    public async Task Step_ThatThreeLostNodesHaveRun_BlocksUntilItIsResumed()
    {
        await StartAsync(
            run => run.Context.StepAsync("ship", async step =>
            {
                Record("begun");
                await Task.Delay(TimeSpan.FromMinutes(2), run.Clock, step.CancellationToken);
                return "shipped";
            }),
            nodes: 4);
        for (var kills = 1; kills <= 3; kills++)
        {
            await WaitUntilAsync(() => Effects.Length == kills);
            await Cluster.KillOwnerOf<IJob>(Key);
            await Cluster.RunFor(Job, TimeSpan.FromSeconds(11));
        }

        AssertBlocked(await Cluster.RunFor(Job, TimeSpan.FromSeconds(70)), "step-lost", "'ship'");
        Assert.Equal(3, Effects.Length);
        Assert.Equal(WorkflowPhase.Running, (await Operations.ResumeAsync("job", Key, default)).Phase);
        Assert.Equal("shipped", await CompleteAsync());
    }

    [Fact]
    public async Task Step_OnANodeThatStops_IsHandedBackInTimeWithoutCountingAnAttempt()
    {
        await StartAsync(
            run => run.Context.StepAsync(
                "ship",
                async step =>
                {
                    Record($"attempt {step.Attempt}, run {step.Run}");
                    await Task.Delay(TimeSpan.FromMinutes(1), run.Clock, step.CancellationToken);
                    return "shipped";
                },
                new() { MaxAttempts = 1 }),
            nodes: 2);
        await SettleAsync();

        await Cluster.StopNode(Cluster.OwnerOf<IJob>(Key).Name);

        Assert.Equal("shipped", await CompleteAsync());
        Assert.Equal(["attempt 1, run 1", "attempt 1, run 2"], Effects);
        Assert.False(IsLogged("Step lost"));
        Assert.False(IsLogged("Step failed"));
    }

    [Theory]
    [InlineData("refuses")]
    [InlineData("returns")]
    [InlineData("meets a stopped service")]
    public async Task Step_OnANodeThatStops_RunsAgainHoweverItEnds(string reaction)
    {
        StepRunner? runner = null;
        await StartClusterAsync(run => run.Context.StepAsync("ask", AskAsync, new() { MaxAttempts = 1 }), nodes: 2);
        var owner = Cluster.OwnerOf<IJob>(Key);
        runner = ((WorkflowEngine)owner.Services.GetService(typeof(WorkflowEngine))!).Steps;
        await Job.StartAsync("input");
        await WaitUntilAsync(() => Effects.Length == 1);

        await Cluster.StopNode(owner.Name);

        Assert.Equal("attempt 1", await CompleteAsync());

        async Task<string> AskAsync(StepContext step)
        {
            Record("ask");
            if (step.Run > 1)
            {
                return $"attempt {step.Attempt}";
            }

            if (reaction == "meets a stopped service")
            {
                await WaitUntilAsync(() => runner!.IsDraining);
                throw new ObjectDisposedException("connection");
            }

            await Task.WhenAny(Task.Delay(-1, step.CancellationToken));
            return reaction == "returns" ? "partial" : throw MeshException.Refused("timeout", "The supplier did not answer.");
        }
    }

    [Fact]
    public async Task Step_WithUnlimitedAttempts_OutlastsTheDefault()
    {
        var options = new StepOptions { MaxAttempts = StepOptions.UnlimitedAttempts, RetryDelay = TimeSpan.Zero };
        await StartAsync(run => run.Context.StepAsync("ask", step => step.Attempt < 12 ? throw new IOException() : "done", options));

        Assert.Equal("done", await CompleteAsync());
        Assert.True(IsLogged("attempt 1 of unlimited"));
    }

    [Fact]
    public async Task Scope_OfTheWorkflow_EndsWithTheInstance()
    {
        var scopes = new HashSet<Scoped>();
        await StartAsync(async run =>
        {
            scopes.Add(run.Scoped);
            run.Log.Log(LogLevel.Information, default, "before the steps", null, (text, _) => text);
            await Step(run.Context, "first");
            return await run.Context.StepAsync("second", _ => $"{run.Scoped.IsDisposed}");
        });

        Assert.Equal("False", await CompleteAsync());
        Assert.Equal(3, scopes.Count);
        await WaitUntilAsync(() => scopes.All(scope => scope.IsDisposed));
        Assert.Single(Log, line => line.Contains("before the steps", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Step_WithAResultThatIsTooLarge_BlocksUntilANewBuildReturnsLess()
    {
        await StartAsync(run => run.Context.StepAsync("render", _ => new string('x', WorkflowValues.MaxBytes)));
        AssertBlocked(await Cluster.RunFor(Job, TimeSpan.Zero), "value-too-large", "'render'", "131072");

        await DeployAsync<SecondBuild>(run => run.Context.StepAsync("render", _ => "small"));
        Clock.Advance(TimeSpan.FromMinutes(1));

        await WaitForStatusAsync(status => status.Result == "small");
    }
}
