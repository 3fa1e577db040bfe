using System.Diagnostics;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class CallTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private IStock Tea => Cluster.Get<IStock>("tea");

    [Fact]
    public async Task CallsMessagesAndEvents_AcrossAKill_TakeEffectOnce()
    {
        await StartAsync(
            async run =>
            {
                var reserved = await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1));
                await run.Context.To(new MeshRef<IStock>("tea")).CallAsync("open", stock => stock.SetOutOfOrder(false));
                run.Context.To<IStock>("tea").Send("more", stock => stock.Reserve(10));
                run.Context.Publish("shipped", new Shipped(3), "tea");
                await run.Context.SleepAsync("pause", Day);
                return $"{reserved}";
            },
            nodes: 2);
        await SettleAsync();

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal("1", await CompleteAsync());
        await Eventually.Async(async () => (await Tea.Read()).Shipped > 0, () => "the event has not arrived", Timeout);
        Assert.Equal(new(11, 3, false, null), await Tea.Read());
    }

    [Fact]
    public async Task Call_ThatIsRefused_ThrowsTheRefusalAndChangesNothing()
    {
        await StartAsync(async run =>
        {
            try
            {
                return $"{await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(101))}";
            }
            catch (MeshException refusal)
            {
                return $"{refusal.Code} {refusal.Message} {refusal.GetDetails<Shortage>()!.Available}";
            }
        });

        Assert.Equal("sold-out Only 100 are left. 100", await CompleteAsync());
        Assert.Equal(0, (await Tea.Read()).Reserved);
        Assert.Empty(Cluster.Database.Tables.AllMail);
    }

    [Fact]
    public async Task Call_WhoseMethodThrowsForAWhile_IsRetriedAndTakesEffectOnce()
    {
        await StartClusterAsync(async run => $"{await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1))}");
        await Tea.SetOutOfOrder(true);
        await Job.StartAsync("input");

        Assert.Equal("stock/tea", Assert.Single((await Cluster.RunFor(Job, TimeSpan.FromSeconds(10))).Open).Target);
        await Tea.SetOutOfOrder(false);

        Assert.Equal("1", await CompleteAsync());
    }

    [Fact]
    public async Task Call_WithAResultThatIsTooLarge_Fails()
    {
        await StartAsync(run => run.Context.To<IStock>("tea").CallAsync("describe", stock => stock.Describe(WorkflowValues.MaxBytes)));

        Assert.Equal("result-too-large", (await Cluster.RunToEnd(Job)).Error?.Code);
    }

    [Fact]
    public async Task Results_ThatArriveWhileTheInstanceIsBlocked_WaitBeyondTheLimitAndAreNotLost()
    {
        var gate = new TaskCompletionSource();
        async Task<string> Collect(Run run, bool hasBug)
        {
            var parts = Enumerable.Range(0, 4).Select(index => run.Context.StepAsync($"part {index}", async _ =>
            {
                await gate.Task;
                Record($"{index}");
                return new string('x', 100 * 1024);
            })).ToArray();
            await run.Context.ReceiveAsync<Approval>("approval");
            return hasBug ? throw new InvalidOperationException() : $"{(await Task.WhenAll(parts)).Sum(part => part.Length)}";
        }

        var hasBug = true;
        await StartAsync(run => Collect(run, hasBug));
        await Job.Approve(new());
        gate.SetResult();
        await WaitUntilAsync(() => Effects.Length == 4 && Operations.ActiveSteps == 2);

        hasBug = false;
        await Operations.ResumeAsync("job", Key, default);

        Assert.Equal("409600", await CompleteAsync());
        Assert.Equal(4, Effects.Length);
    }

    [Fact]
    public async Task Child_IsStartedAndAwaitedAcrossAKill()
    {
        await StartAsync(
            async run =>
            {
                if (run.Input == "input")
                {
                    var children = Enumerable.Range(1, 2).Select(days => run.Context.To<IJob>($"{run.Context.Key}/{days}").RunAsync($"child {days}", $"{days}"));
                    return string.Join(", ", await Task.WhenAll(children));
                }

                await Step(run.Context, $"work {run.Input}");
                await run.Context.SleepAsync("pause", Day * int.Parse(run.Input, null));
                return $"slept {run.Input}";
            },
            nodes: 2);
        await SettleAsync();

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal("slept 1, slept 2", await CompleteAsync());
        Assert.Equal(["work 1", "work 2"], Effects.Order());
    }

    [Theory]
    [InlineData("fail", "no-luck")]
    [InlineData("terminate", "workflow-terminated")]
    [InlineData("cancel", "workflow-cancelled")]
    [InlineData("occupy", "already-started")]
    public async Task Child_ThatEndsWithoutAResult_ThrowsInItsParent(string how, string code)
    {
        await StartClusterAsync(async run =>
        {
            if (run.Context.Key == Key)
            {
                return await run.Context.To<IJob>("child").RunAsync("child", "work", run.Token);
            }

            await run.Context.SleepAsync("pause", Day, run.Token);
            throw MeshException.Refused("no-luck", "It has failed.");
        });
        await (how == "occupy" ? Cluster.Get<IJob>("child").StartAsync("other work") : default);
        await Job.StartAsync("input");
        await SettleAsync();

        await (how == "terminate" ? Operations.TerminateAsync("job", "child", null, default) : Task.CompletedTask);
        await (how == "cancel" ? Cluster.Get<IJob>("child").CancelAsync() : default);

        var status = await Cluster.RunToEnd(Job);
        Assert.Equal((WorkflowPhase.Failed, code), (status.Phase, status.Error?.Code));
    }

    [Fact]
    public async Task Cancel_OfAParent_CancelsItsChildAndAwaitsTheCompensation()
    {
        await StartAsync(async run =>
        {
            try
            {
                return run.Context.Key == Key
                    ? await run.Context.To<IJob>("child").RunAsync("child", "work", run.Token)
                    : $"{await run.Context.ReceiveAsync<Payment>("payment", Day, run.Token)}";
            }
            catch (OperationCanceledException)
            {
                await Step(run.Context, $"release {run.Context.Key}");
                throw;
            }
        });

        await Job.CancelAsync();
        await WaitForStatusAsync(status => status.Phase == WorkflowPhase.Cancelled);

        Assert.Equal(["release child", "release 42"], Effects);
    }

    [Fact]
    public async Task RequestContext_OfTheStart_ReachesStepsCallsAndChildrenAfterAKill()
    {
        Configure = mesh => mesh.AddFilter<RequireTenant>();
        await StartClusterAsync(
            async run =>
            {
                await run.Context.SleepAsync("pause", Day);
                await run.Context.To<IStock>(run.Context.Key).CallAsync("reserve", stock => stock.Reserve(1));
                var tenant = await run.Context.StepAsync("read", _ => Cluster.Nodes[0].Services.GetRequiredService<IMeshContext<Tenant>>().Value.Name);
                return run.Context.Key == Key ? $"{tenant} {await run.Context.To<IJob>("child").RunAsync("child", "work")}" : tenant;
            },
            nodes: 2);
        var mesh = Cluster.WithContext(new Tenant("acme"));
        await AssertRefusedAsync("forbidden", () => Job.StartAsync("input"));
        await mesh.Get<IJob>(Key).StartAsync("input");

        await Cluster.KillOwnerOf<IJob>(Key);

        Assert.Equal("acme acme", (await Cluster.RunToEnd(mesh.Get<IJob>(Key))).Result);
        Assert.Equal("acme", (await mesh.Get<IStock>("child").Read()).Tenant);
    }

    [Fact]
    public async Task StepsAndCalls_AreSpansOfTheTraceThatStartedTheInstance()
    {
        var spans = new System.Collections.Concurrent.ConcurrentQueue<Activity>();
        using var source = new ActivitySource("workflow test");
        using var listener = new ActivityListener
        {
            ShouldListenTo = candidate => candidate == source || candidate.Name == MeshTraces.SourceName,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await StartClusterAsync(async run =>
        {
            await run.Context.SleepAsync("pause", Day);
            await run.Context.StepAsync("ship 17", step => step.Attempt == 1 ? throw new IOException() : 0);
            return $"{await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1))}";
        });
        ActivityTraceId trace;
        using (var caller = source.StartActivity("checkout")!)
        {
            trace = caller.TraceId;
            await Job.StartAsync("input");
        }

        await CompleteAsync();

        var steps = spans.Where(span => span.TraceId == trace && span.DisplayName == "step ship");
        Assert.Equal(
            [("ship 17", ActivityStatusCode.Error), ("ship 17", ActivityStatusCode.Unset)],
            steps.Select(span => (span.GetTagItem("mesh.workflow.step") as string, span.Status)));
        Assert.Contains(spans, span => span.TraceId == trace && span.DisplayName == "process stock");
    }

    private sealed class RequireTenant(IMeshContext<Tenant> tenant) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            tenant.TryGetValue(out _) ? next(call) : throw MeshException.Forbidden("The call has no tenant.");
    }
}
