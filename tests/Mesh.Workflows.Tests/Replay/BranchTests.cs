using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Methods with several branches, of which one throws, loses a race, or continues on another thread.</summary>
public sealed class BranchTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task Signals_OfOneMillisecond_KeepTheirOrderAcrossTypes()
    {
        await StartAsync(async run =>
        {
            await run.Context.SleepAsync("busy", Day);
            var (payment, approval) = (run.Context.ReceiveAsync<Payment>("payment"), run.Context.ReceiveAsync<Approval>("approval"));
            return await Task.WhenAny(payment, approval) == payment ? "payment" : "approval";
        });

        await Job.Approve(new());
        await Job.Pay(new(1));

        Assert.Equal("approval", await CompleteAsync());
    }

    [Fact]
    public async Task ParallelReceives_OfOneType_GetTheSignalsInOrder()
    {
        await StartAsync(async run =>
        {
            var (first, second) = (run.Context.ReceiveAsync<Payment>("first"), run.Context.ReceiveAsync<Payment>("second"));
            await Step(run.Context, "between");
            var third = run.Context.ReceiveAsync<Payment>("third", Day);
            var fourth = run.Context.ReceiveAsync<Payment>("fourth", Day);
            await Task.WhenAll(first, second, third!, fourth!);
            return $"{(await first).Cents} {(await second).Cents} {(await third)?.Cents} {(await fourth)?.Cents ?? 0}";
        });
        await SettleAsync();

        foreach (var cents in new[] { 1, 2, 3 })
        {
            await Job.Pay(new(cents));
        }

        Assert.Equal("1 2 3 0", await CompleteAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Exception_InABranchThatIsNotAwaitedYet_IsLoggedOnce(bool isDiscarded)
    {
        static async Task ParseAsync(IWorkflowContext context) => _ = int.Parse(await context.StepAsync("read", _ => "many"), null);
        await StartAsync(async run =>
        {
            var branch = ParseAsync(run.Context);
            await Task.WhenAll(isDiscarded ? Task.CompletedTask : branch, run.Context.SleepAsync("trial", 30 * Day));
            return "done";
        });
        await SettleAsync();
        await Job.Pay(new(1));

        Assert.Single(Log, line => line.Contains("Exception in a workflow", StringComparison.Ordinal));
        Assert.True(IsLogged("Exception in a workflow", "'42'", "FormatException"));
    }

    [Fact]
    public async Task Failure_ThatNoCodeAwaits_IsLoggedOnce()
    {
        static Task Refuse(IWorkflowContext context, string name) =>
            context.StepAsync(name, _ => Task.FromException(MeshException.Refused(name, "The step refuses.")));
        static async Task RefuseInBranchAsync(IWorkflowContext context, string name) => await Refuse(context, name);
        await StartAsync(async run =>
        {
            _ = Refuse(run.Context, "direct");
            _ = RefuseInBranchAsync(run.Context, "branch");
            _ = run.Context.To<IStock>("tea").CallAsync("call", stock => stock.Reserve(101));
            var handled = Task.WhenAll(Refuse(run.Context, "first"), RefuseInBranchAsync(run.Context, "second"));
            await run.Context.LoopAsync("loop", 0, rounds => rounds < 1, (round, rounds) =>
            {
                _ = Refuse(round, "round");
                return Task.FromResult(rounds + 1);
            });
            await run.Context.SleepAsync("pause", Day);
            await Assert.ThrowsAsync<MeshException>(() => handled);
            return "done";
        });

        await CompleteAsync();
        await Cluster.Settle();

        var names = Log.Select(line => line.Split("Failure not awaited: '")).Where(parts => parts.Length > 1);
        Assert.Equal(["branch", "call", "direct", "loop[0]/round"], names.Select(parts => parts[1].Split('\'')[0]).Order());
    }

    [Fact]
    public async Task Exception_ThatTheMethodCatchesByItsType_IsNotLogged()
    {
        await StartAsync(async run =>
        {
            try
            {
                return $"{int.Parse(await run.Context.StepAsync("read", _ => "many"), null)}";
            }
            catch (FormatException)
            {
                return "not a number";
            }
        });

        Assert.Equal("not a number", await CompleteAsync());
        Assert.False(IsLogged("Exception in a workflow"));
    }

    [Fact]
    public async Task Steps_AfterTheMethodHasThrown_AreNeitherRetriedNorBegun()
    {
        async Task RentCarAsync(Run run)
        {
            await run.Context.StepAsync("quote", step => Task.Delay(TimeSpan.FromSeconds(5), run.Clock, step.CancellationToken));
            await Step(run.Context, "rent");
        }

        await StartAsync(async run =>
        {
            var hotel = run.Context.StepAsync("hotel", step => Record(step.Attempt == 1 ? throw new IOException() : "book"));
            var car = RentCarAsync(run);
            try
            {
                await run.Context.StepAsync("flight", _ => Task.FromException(MeshException.Refused("sold-out", "No seat is left.")));
                await Task.WhenAll(hotel, car);
                return "done";
            }
            catch (MeshException)
            {
                await Step(run.Context, "release");
                _ = Step(run.Context, "apologize");
                throw;
            }
        });

        Assert.Equal("sold-out", (await Cluster.RunToEnd(Job)).Error?.Code);
        Assert.Equal(["release", "apologize"], Effects);
        Assert.True(IsLogged("Operation dropped", "'hotel'"));
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Continuation_OnAnotherThread_BlocksAtOnceAndStaysBlockedForThatBuild(string alwaysReplay)
    {
        static async Task<string> AwaitApprovalAsync(Run run, TaskCreationOptions options, Task gate)
        {
            var approved = new TaskCompletionSource(options);
            _ = ListenAsync();
            return await Task.WhenAny(approved.Task, run.Context.SleepAsync("limit", Day)) == approved.Task ? "approved" : "timed out";

            async Task ListenAsync()
            {
                await run.Context.ReceiveAsync<Approval>("approval");
                await gate;
                approved.SetResult();
            }
        }

        var gate = new TaskCompletionSource();
        await StartAsync(
            run => AwaitApprovalAsync(run, TaskCreationOptions.RunContinuationsAsynchronously, gate.Task),
            hocon: $"mesh.workflows.always-replay = {alwaysReplay}");
        await Job.Approve(new());

        gate.SetResult(); // the method continues between two turns

        await WaitForStatusAsync(status => status.Phase == WorkflowPhase.Blocked);
        AssertBlocked(await Cluster.RunFor(Job, 2 * Day), "not-deterministic", "thread pool");
        Configure = mesh => mesh.Set("mesh.workflows.retired", "job:limit"); // the corrected code ends without waiting for it
        await DeployAsync<SecondBuild>(run => AwaitApprovalAsync(run, TaskCreationOptions.None, gate.Task));
        await Job.Pay(new(1));
        Assert.Equal("approved", await CompleteAsync());
    }

    [Fact]
    public async Task FanOut_BehindASemaphoreWithoutAToken_KeepsItsLimit()
    {
        await StartAsync(async run =>
        {
            using var gate = new SemaphoreSlim(2);
            var results = await Task.WhenAll(Enumerable.Range(1, 5).Select(async item =>
            {
                await gate.WaitAsync();
                try
                {
                    await run.Context.SleepAsync($"pause {item}", Day);
                    return await run.Context.StepAsync($"load {item}", _ => item);
                }
                finally
                {
                    gate.Release();
                }
            }));
            return $"{results.Sum()}";
        });

        Assert.Equal(2, (await SettleAsync()).Open.Count);
        Assert.Equal("15", await CompleteAsync());
    }

    [Fact]
    public async Task WhenEach_WhichContinuesOnTheThreadPool_Blocks()
    {
        await StartAsync(async run =>
        {
            await foreach (var done in Task.WhenEach(run.Context.SleepAsync("first", Day), run.Context.SleepAsync("second", 9 * Day)))
            {
                await Step(run.Context, "next");
            }

            return "done";
        });

        await Cluster.RunFor(Job, Day);

        await WaitForStatusAsync(status => status.Error?.Code == "not-deterministic");
        Assert.Empty(Effects);
    }
}
