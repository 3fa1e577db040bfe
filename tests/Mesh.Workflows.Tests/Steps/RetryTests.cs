using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class RetryTests(ITestOutputHelper output) : CaseTest(output)
{
    private static readonly StepOptions Twice = new() { MaxAttempts = 2 };

    private volatile bool _isDown = true;

    [Fact]
    public async Task Step_FailsWithJitter_IsRetriedInTheLastTenthOfItsDelay()
    {
        var options = new StepOptions { RetryDelay = TimeSpan.FromHours(10), MaxRetryDelay = Day };
        var startedAt = Clock.GetUtcNow();
        await StartAsync(
            run => run.Context.StepAsync("ship", step => step.Attempt == 1 ? throw new IOException() : "shipped", options, run.Token),
            hocon: "mesh.requests.retry.background-jitter = 10");

        var status = await Cluster.RunToEnd(Job);

        Assert.InRange(status.EndedAt!.Value - startedAt, TimeSpan.FromHours(9), TimeSpan.FromHours(9.99));
    }

    [Fact]
    public async Task Retry_AfterAnOutage_ContinuesFromTheFailedStepWithItsIdAndCheckpoint()
    {
        await StartCaseAsync(async run =>
        {
            await Step(run.Context, "reserve");
            return await run.Context.StepAsync(
                "ship",
                async step =>
                {
                    Record(step.Id);
                    await step.CheckpointAsync(step.GetCheckpoint<int>() + 1);
                    return _isDown
                        ? throw new IOException()
                        : $"attempt {step.Attempt}, run {step.Run}, checkpoint {step.GetCheckpoint<int>()}";
                },
                Twice);
        });
        await AssertRefusedAsync("not-retryable", () => Case.RetryAsync());
        Assert.Equal("step-failed", (await Cluster.RunToEnd(Case)).Error?.Code);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal("attempt 1, run 3, checkpoint 3", await Case.GetResultAsync().WaitAsync(Timeout));
        Assert.Equal((4, 2), (Effects.Length, Effects.Distinct().Count()));
        Assert.Equal(["start", "reserve", "ship"], (await Case.GetHistoryAsync()).Select(entry => entry.Name));
        Assert.True(IsLogged("Workflow retried"));
    }

    [Fact]
    public async Task Retry_OfParallelSteps_RunsAllThatFailedButNoneThatWasHandledEarlier()
    {
        await StartCaseAsync(async run =>
        {
            await Assert.ThrowsAsync<MeshException>(() => Flaky(run, "optional"));
            await Task.WhenAll(
                Flaky(run, "a"), Step(run.Context, "b"), Flaky(run, "c"), run.Context.SleepAsync("pause", TimeSpan.FromMinutes(1)));
            return "done";
        });
        Assert.Equal(WorkflowPhase.Failed, (await Cluster.RunToEnd(Case)).Phase);

        _isDown = false;
        await Operations.RetryAsync("case", Key, default);

        Assert.Equal("done", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["a", "b", "c"], Effects.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Retry_OfAFailureThatHasCancelledAnotherStep_RunsThatStepToo()
    {
        await StartCaseAsync(async run =>
        {
            using var others = new CancellationTokenSource();
            var patient = new StepOptions { RetryDelay = TimeSpan.FromHours(1) };
            var pack = run.Context.StepAsync("pack", _ => Record(_isDown ? throw new IOException() : "pack"), patient, others.Token);
            try
            {
                await Flaky(run, "ship");
            }
            catch (MeshException)
            {
                others.Cancel();
                throw;
            }
            finally
            {
                await Task.WhenAny(pack);
            }

            return "done";
        });
        Assert.Equal(WorkflowPhase.Failed, (await Cluster.RunToEnd(Case)).Phase);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal("done", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["pack", "ship"], Effects.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Retry_AfterTheCancelledChildWasDeleted_StartsThatChildAgain()
    {
        await StartCaseAsync(async run =>
        {
            if (run.Input == "child")
            {
                var wasDown = await run.Context.StepAsync("check", _ => _isDown);
                await run.Context.SleepAsync("wait", wasDown ? 100 * Day : TimeSpan.Zero, run.Token);
                return "wrapped";
            }

            using var others = new CancellationTokenSource();
            var gift = run.Context.To<ICase>("gift").RunAsync("gift", "child", others.Token);
            try
            {
                await Flaky(run, "ship");
            }
            catch (MeshException)
            {
                others.Cancel();
                throw;
            }

            return await gift;
        });
        var child = Cluster.Get<ICase>("gift");
        Assert.Equal(WorkflowPhase.Failed, (await Cluster.RunToEnd(Case)).Phase);
        Assert.Equal(WorkflowPhase.Cancelled, (await child.GetStatusAsync()).Phase);

        _isDown = false;
        await child.DeleteAsync();
        await Case.RetryAsync();

        Assert.Equal("wrapped", (await Cluster.RunToEnd(Case)).Result);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(2, "round 1")]
    public async Task Retry_AfterACatchBlockHasSetTheView_RestoresTheEarlierView(int rounds, string? owner)
    {
        await StartCaseAsync(async run =>
        {
            await run.Context.LoopAsync("rounds", 0, number => number < rounds, async (round, number) =>
            {
                round.SetView(new CaseView($"round {number}", CaseStage.Open));
                await Step(round, "play");
                return number + 1;
            });
            try
            {
                await Flaky(run, "ship");
                return "done";
            }
            catch (MeshException)
            {
                run.Context.SetView(new CaseView("failed", CaseStage.Closed));
                throw;
            }
        });
        await Cluster.RunToEnd(Case);
        Assert.Equal("failed", (await Case.GetViewAsync())?.Owner);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal(("done", owner), ((await Cluster.RunToEnd(Case)).Result, (await Case.GetViewAsync())?.Owner));
    }

    [Fact]
    public Task Retry_AfterACompensation_IsRefused() => AssertNotRetryableAsync(
        "acted on the failure of 'ship'",
        async run =>
        {
            try
            {
                await Flaky(run, "ship");
                return "shipped";
            }
            catch (MeshException)
            {
                run.Context.To<IStock>("tea").Send("release", stock => stock.Reserve(-1));
                throw;
            }
        });

    [Fact]
    public Task Retry_AfterAFinallyBlock_IsRefused() => AssertNotRetryableAsync(
        "acted on the failure of 'ship'",
        async run =>
        {
            try
            {
                await Flaky(run, "ship");
                return "shipped";
            }
            finally
            {
                await Step(run.Context, "unlock");
            }
        });

    [Fact]
    public Task Retry_OfAFailureOfTheMethodItself_IsRefused() => AssertNotRetryableAsync(
        "the method itself",
        async run =>
        {
            await Step(run.Context, "reserve");
            throw MeshException.Refused("unpaid", "No payment has arrived.");
        });

    [Fact]
    public async Task Retry_OfAWrappedFailureInALoop_Continues()
    {
        await StartCaseAsync(async run => $"{await run.Context.LoopAsync("rounds", 0, rounds => rounds < 3, PlayAsync)}");
        Assert.Equal("wrapped", (await Cluster.RunToEnd(Case)).Error?.Code);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal("3", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["0", "1", "2"], Effects);

        async Task<int> PlayAsync(IWorkflowContext round, int rounds)
        {
            try
            {
                await round.StepAsync("play", _ => Record(_isDown && rounds == 1 ? throw new IOException() : $"{rounds}"), Twice);
                return rounds + 1;
            }
            catch (MeshException)
            {
                throw MeshException.Refused("wrapped", "A round has failed.");
            }
        }
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(1, 2, false)]
    [InlineData(3, 1, false)]
    [InlineData(3, 2, false)]
    [InlineData(2, 2, true)]
    public async Task Retry_OfAFanOutBehindASemaphore_RunsExactlyTheFailedSteps(int width, int failsEvery, bool waitsInLoop)
    {
        await StartCaseAsync(async run =>
        {
            await Assert.ThrowsAsync<MeshException>(() => Flaky(run, "optional"));
            using var gate = new SemaphoreSlim(width, width);
            var branches = new List<Task>();
            for (var order = 0; order < 9; order++)
            {
                await (waitsInLoop ? gate.WaitAsync() : Task.CompletedTask);
                branches.Add(ShipAsync(run, gate, order));
            }

            await Task.WhenAll(branches);
            return "done";
        });
        await Cluster.RunToEnd(Case);
        await Case.RetryAsync();
        Assert.Equal(WorkflowPhase.Failed, (await Cluster.RunToEnd(Case)).Phase);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal("done", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(Enumerable.Range(0, 9).Select(order => $"{order} in run {(order % failsEvery == 0 ? 3 : 1)}"), Effects.Order());

        async Task ShipAsync(Run run, SemaphoreSlim gate, int order)
        {
            await (waitsInLoop ? Task.CompletedTask : gate.WaitAsync());
            try
            {
                await run.Context.StepAsync(
                    $"ship {order}",
                    step => Record(_isDown && order % failsEvery == 0 ? throw new IOException() : $"{order} in run {step.Run}"),
                    new() { MaxAttempts = 1 });
            }
            finally
            {
                gate.Release();
            }
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    [InlineData(2, 5)]
    public async Task Retry_OfASlidingWindow_RunsExactlyTheFailedSteps(int width, int failsEvery)
    {
        await StartCaseAsync(async run =>
        {
            await Assert.ThrowsAsync<MeshException>(async () => await await Task.WhenAny(Flaky(run, "optional")));
            return $"{(await RunWindowAsync(width, order => run.Context.StepAsync($"ship {order}", _ => Ship(order), Twice))).Sum()}";
        });
        await Cluster.RunToEnd(Case);

        _isDown = false;
        await Case.RetryAsync();

        Assert.Equal("36", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(Enumerable.Range(0, 9).Select(order => $"{order}"), Effects.Order());

        int Ship(int order)
        {
            Record(_isDown && order % failsEvery == 0 ? throw new IOException() : $"{order}");
            return order;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Retry_OfASlidingWindowWhoseBranchesHaveCompensated_IsRefused(bool sends) => AssertNotRetryableAsync(
        "acted on the failure",
        async run => $"{await RunWindowAsync(2, async order =>
        {
            try
            {
                await Flaky(run, $"ship {order}");
                return order;
            }
            finally
            {
                if (sends)
                {
                    run.Context.To<IStock>("tea").Send($"release {order}", stock => stock.Reserve(-1));
                }
                else
                {
                    await Step(run.Context, $"release {order}");
                }
            }
        })}");

    [Fact]
    public Task Retry_OfAFanOutWhoseBranchesHaveCompensated_IsRefused() => AssertNotRetryableAsync(
        "acted on the failure",
        async run =>
        {
            using var gate = new SemaphoreSlim(1);
            await Task.WhenAll(Enumerable.Range(0, 3).Select(async order =>
            {
                await gate.WaitAsync();
                try
                {
                    await Flaky(run, $"ship {order}");
                }
                finally
                {
                    await Step(run.Context, $"release {order}");
                    gate.Release();
                }
            }));
            return "done";
        });

    [Theory]
    [InlineData("fails")]
    [InlineData("refuses")]
    public async Task Error_OfAParent_NamesTheChild(string child)
    {
        await StartCaseAsync(async run =>
        {
            await (run.Input switch
            {
                "fails" => Flaky(run, "ship"),
                "refuses" => throw MeshException.Refused("sold-out", "Sold out."),
                _ => run.Context.To<ICase>("gift").RunAsync("child", child),
            });
            return "done";
        });

        await Cluster.RunToEnd(Case);

        Assert.Contains("case/gift", (await Operations.GetStatusAsync("case", Key, default)).Error?.Message, StringComparison.Ordinal);
        Assert.StartsWith(child == "fails" ? "Child workflow" : "Sold out.", ReadStored().Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retry_AfterATimeout_ContinuesRunningAndQueuedStepsAndChildren()
    {
        Options = options => options.Timeout = TimeSpan.FromSeconds(20);
        await StartCaseAsync(async run => run.Input == "child"
            ? (await run.Context.ReceiveAsync<Payment>("payment")).Note
            : string.Join(", ", await Task.WhenAll(Work(run, "a"), Work(run, "b"), run.Context.To<IJob>(Key).RunAsync("c", "child"))));
        Assert.Equal("workflow-timed-out", (await Cluster.RunToEnd(Case)).Error?.Code);

        _isDown = false;
        await Case.RetryAsync();
        await Job.Pay(new(1, "paid"));

        Assert.Equal("run 2 at 2, run 1 at 1, paid", (await Cluster.RunToEnd(Case)).Result);

        Task<string> Work(Run run, string name) => run.Context.StepAsync(
            name,
            async step =>
            {
                await step.CheckpointAsync(step.GetCheckpoint<int>() + 1);
                await Task.Delay(_isDown ? Day : TimeSpan.Zero, run.Clock, step.CancellationToken);
                return $"run {step.Run} at {step.GetCheckpoint<int>()}";
            },
            new() { Limit = Limit });
    }

    [Fact]
    public async Task Retry_AfterATimeoutDuringACall_IsRefused()
    {
        await StartClusterAsync(async run => $"{await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1))}");
        await Cluster.Get<IStock>("tea").SetOutOfOrder(true);
        await Case.StartAsync("input", new() { Timeout = TimeSpan.FromSeconds(2) });

        Assert.Equal("workflow-timed-out", (await Cluster.RunToEnd(Case)).Error?.Code);
        await AssertRefusedAsync("not-retryable", () => Case.RetryAsync());
    }

    [Fact]
    public async Task List_WhileStepsAreRetried_ShowsTheirInstancesWithTheLastError()
    {
        await StartClusterAsync(async run =>
        {
            await (run.Input == "flaky" ? Flaky(run, "ship") : Task.CompletedTask);
            return (await run.Context.ReceiveAsync<Payment>("payment")).Note;
        });
        foreach (var key in new[] { "a", "b", "c", "d" })
        {
            await Cluster.Get<ICase>(key).StartAsync(key == "c" ? "well" : "flaky");
            await RunAsync(key);
        }

        var first = await Operations.ListRetryingAsync("case", keyPrefix: null, limit: 2, continuationToken: null, default);
        var second = await Operations.ListRetryingAsync("case", keyPrefix: null, limit: 2, first.ContinuationToken, default);

        Assert.Equal(["d", "b", "a"], first.Items.Concat(second.Items).Select(item => item.Key));
        Assert.Equal("Attempt 1 of 2 of the step 'ship' threw IOException.", first.Items[0].Value.Reason);
        _isDown = false;
        await RunAsync("a", seconds: 5);
        Assert.Empty((await Operations.ListRetryingAsync("case", keyPrefix: "a", limit: 2, continuationToken: null, default)).Items);
    }

    private static async Task<int[]> RunWindowAsync(int width, Func<int, Task<int>> begin)
    {
        List<Task<int>> running = [], all = [];
        for (var order = 0; order < 9; order++)
        {
            if (running.Count == width)
            {
                running.Remove(await Task.WhenAny(running));
            }

            running.Add(begin(order));
            all.Add(running[^1]);
        }

        return await Task.WhenAll(all);
    }

    private Task Flaky(Run run, string name) => run.Context.StepAsync(name, _ => Record(_isDown ? throw new IOException() : name), Twice);

    private async Task AssertNotRetryableAsync(string why, Script script)
    {
        await StartCaseAsync(script);
        var failed = await Cluster.RunToEnd(Case);

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Case.RetryAsync());

        Assert.Equal(("not-retryable", failed.Error), (refusal.Code, (await Case.GetStatusAsync()).Error));
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }
}
