using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>
/// The samples that "Coming from Temporal" lists for views, requests, restarts, checkpoints and filters. Each test has a sample's name.
/// </summary>
public sealed class TemporalSampleTests : CaseTest, IClassFixture<SharedWorkflowClusters>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public TemporalSampleTests(ITestOutputHelper output, SharedWorkflowClusters shared)
        : base(output, shared) => ConfigureMore = mesh => mesh
            .AddWorkflow<ILoyalty, LoyaltyWorkflow>()
            .AddWorkflow<IAlarm, AlarmWorkflow>()
            .AddWorkflow<ICharge, ChargeWorkflow>()
            .AddWorkflow<IBasket, BasketWorkflow>()
            .AddWorkflow<IWizard, WizardWorkflow>()
            .AddWorkflow<IPadlock, PadlockWorkflow>()
            .AddWorkflow<IFleet, FleetWorkflow>()
            .AddWorkflow<IChat, ChatWorkflow>()
            .AddFilter<CallRecorder>()
            .AddStepFilter<CountingFilter>();

    [Fact]
    public async Task SignalsQueries_AfterPurchases_ShowsThePoints()
    {
        var loyalty = await GetAsync<ILoyalty>();
        await loyalty.StartAsync("ann");

        await loyalty.Buy(new(7_000));
        await loyalty.Buy(new(4_000));
        await Cluster.RunFor(loyalty, TimeSpan.Zero);

        Assert.Equal(new(1_000, 1), await loyalty.GetViewAsync());
    }

    [Fact]
    public async Task SignalsQueries_WithAnEarlierRun_TerminatesItAndStartsWithoutPoints()
    {
        var loyalty = await GetAsync<ILoyalty>();
        await loyalty.StartAsync("ann");
        await loyalty.Buy(new(7_000));

        await loyalty.TerminateAsync();
        await loyalty.StartAsync("ann", new() { Restart = WorkflowRestart.IfEnded });
        await loyalty.Buy(new(4_000));

        Assert.Equal(new(4_000, 0), await loyalty.GetViewAsync());
    }

    [Fact]
    public async Task UpdatableTimer_WhenMoved_ShowsAndKeepsTheNewTime()
    {
        var alarm = await GetAsync<IAlarm>();
        var time = Clock.GetUtcNow() + Hour;
        await alarm.StartAsync(time + Day);

        await alarm.Move(new(time));

        Assert.Equal(time, (await alarm.GetViewAsync())!.At);
        Assert.InRange((await Cluster.RunToEnd(alarm)).Result, time, time.AddMinutes(1));
    }

    [Fact]
    public async Task SearchAttributes_AfterAChange_AreFoundByTheirNewValues()
    {
        var alarm = await GetAsync<IAlarm>();
        var time = Clock.GetUtcNow() + Hour;
        var query = Cluster.Query<IAlarm, AlarmTime>().Where(view => view.At == time && view.Label!.StartsWith("wake"));
        await alarm.StartAsync(time + Day);
        Assert.Equal(0, await query.CountAsync());

        await alarm.Move(new(time, "wake up"));
        Assert.Equal(Key, Assert.Single((await query.GetPageAsync(limit: 10)).Items).Key);

        await alarm.Move(new(time));
        Assert.Equal(0, await query.CountAsync());
    }

    [Fact]
    public async Task UpdateWithStartEarlyReturn_AfterTheAuthorization_ContinuesInTheBackground()
    {
        var charge = await GetAsync<ICharge>();

        Assert.Equal("authorized 5", await charge.Authorize(5, new()));

        Assert.Equal(WorkflowPhase.Running, (await charge.GetStatusAsync()).Phase);
        Assert.Equal("captured", (await Cluster.RunToEnd(charge)).Result);
    }

    [Fact]
    public async Task UpdateWithStartLazyInit_WithTheFirstItem_StartsTheBasket()
    {
        var basket = await GetAsync<IBasket>();

        Assert.Equal(300, await basket.Add("ann", new("tea")));
        await AssertRefusedAsync("unavailable", async () => await basket.Add("ann", new("gold")));
        Assert.Equal(600, await basket.Add("ann", new("tea")));
        await basket.CheckOut(new());

        Assert.Equal(600, (await Cluster.RunToEnd(basket)).Result);
        Assert.Equal(300, await basket.Add("ann", new("tea")));
    }

    [Fact]
    public async Task WorkflowUpdate_ForEachScreen_AnswersWithTheNext()
    {
        var wizard = await GetAsync<IWizard>();
        await wizard.StartAsync(2);

        await AssertRefusedAsync("wrong-screen", async () => await wizard.Submit(new(2)));

        Assert.Equal((2, 3), (await wizard.Submit(new(1)), await wizard.Submit(new(2))));
        Assert.Equal(WorkflowPhase.Completed, (await wizard.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task SafeMessageHandlers_WithConcurrentRequestsOfTwoTypes_HandlesOneAtATime()
    {
        var fleet = await GetAsync<IFleet>();
        var jobs = Enumerable.Range(0, 6).Select(job => $"job {job}").ToArray();

        var machines = await Task.WhenAll(jobs.Select(job => fleet.Borrow(7, new(job)).AsTask()));
        var seventh = fleet.Borrow(7, new("seventh")).AsTask();
        var returned = await Task.WhenAll(jobs.Select(job => fleet.GiveBack(new(job)).AsTask()));

        Assert.Equal(Enumerable.Range(1, 6), machines.Order());
        Assert.All(returned, Assert.True);
        Assert.InRange(await seventh, 1, 7);
        Assert.Equal("seventh", Assert.Single((await fleet.GetViewAsync())!.Jobs));
    }

    [Fact]
    public async Task SafeMessageHandlers_WhenFull_RefusesInspectsAndCloses()
    {
        var fleet = await GetAsync<IFleet>();
        await fleet.Borrow(1, new("first"));

        await AssertRefusedAsync("no-machine", async () => await fleet.Borrow(1, new("second")));
        await Cluster.RunFor(fleet, TimeSpan.FromMinutes(25));
        await fleet.Close(new());

        Assert.Equal(1, (await Cluster.RunToEnd(fleet)).Result);
        Assert.Equal(2, (await fleet.GetViewAsync())!.Inspections);
    }

    [Fact]
    public async Task Mutex_BetweenWorkflows_LetsOneInAtATime()
    {
        await StartClusterAsync(async run =>
        {
            var (job, padlock) = (run.Context.Key, run.Context.To<IPadlock>("account 7"));
            var number = await padlock.CallAsync("lock", mutex => mutex.Acquire(Day, new(job)));
            await Step(run.Context, "enter");
            await run.Context.SleepAsync("work", Hour);
            await Step(run.Context, "leave");
            padlock.Send("unlock", mutex => mutex.Release(new(number)));
            return job;
        });
        IJob[] jobs = [Cluster.Get<IJob>("a"), Cluster.Get<IJob>("b")];

        await Task.WhenAll(jobs.Select(job => job.StartAsync("").AsTask()));
        await WaitUntilAsync(() => Effects.Length > 0);
        var first = (await Cluster.Get<IPadlock>("account 7").GetViewAsync())!.Holder!;
        await Cluster.RunToEnd(Cluster.Get<IJob>(first));
        await Cluster.RunToEnd(Cluster.Get<IJob>(first == "a" ? "b" : "a"));

        Assert.Equal(["enter", "leave", "enter", "leave"], Effects);
    }

    [Fact]
    public async Task Mutex_WhoseHolderIsTooSlow_PassesOnAndIgnoresTheLateRelease()
    {
        var padlock = await GetAsync<IPadlock>();
        var slow = await padlock.Acquire(Hour, new("slow"));

        await Cluster.RunFor(padlock, 2 * Hour);
        await padlock.Acquire(Hour, new("next"));
        await padlock.Release(new(slow));

        Assert.Equal("next", (await padlock.GetViewAsync())!.Holder);
    }

    [Fact]
    public async Task Bedrock_AfterSeveralPrompts_ShowsTheSummaryAndTheNewLines()
    {
        var chat = await GetAsync<IChat>();

        foreach (var text in new[] { "a", "b", "c", "d" })
        {
            await chat.Say("ann", new(text));
        }

        await Cluster.RunFor(chat, TimeSpan.Zero);
        var view = (await chat.GetViewAsync())!;
        Assert.Equal(("3 lines", "re: d"), (view.Summary, view.Lines.Single()));
    }

    [Fact]
    public async Task CounterInterceptor_ForAParentAndItsChild_CountsEachStep()
    {
        await StartAsync(async run =>
        {
            await Step(run.Context, "greet");
            return run.Input == "child" ? "" : await run.Context.To<IJob>("counted child").RunAsync("child", "child");
        });

        await CompleteAsync();

        Assert.Equal(
            ["job/42 greet", "job/counted child greet"], Effects.Where(effect => effect.StartsWith("job/", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task CounterInterceptor_ForCallersAndAParent_SeesEachStartSignalAndReadOfTheView()
    {
        await StartCaseAsync(async run =>
        {
            await run.Context.ReceiveAsync<Payment>("payment");
            return $"screen {await run.Context.NewChild<IWizard>().RunAsync("child", 0)}";
        });

        await Case.GetViewAsync();
        await Case.Pay(new(5));

        Assert.Equal("screen 1", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["case StartAsync", "case GetViewAsync", "case Pay", "wizard StartAsync by a workflow"], Effects);
    }

    [Fact]
    public async Task ContextPropagation_WithTwoCallers_GivesStepsTheStarterAndFiltersEachCaller()
    {
        await StartClusterAsync(async run =>
        {
            await run.Context.ReceiveAsync<Payment>("payment");
            return await run.Context.StepAsync("who", step => step.Services.GetRequiredService<IMeshContext<Tenant>>().Value.Name);
        });
        var (ann, ben) = (Cluster.WithContext(new Tenant("ann")).Get<ICase>(Key), Cluster.WithContext(new Tenant("ben")).Get<ICase>(Key));

        await ann.StartAsync("input");
        await ben.Pay(new(5));
        await ben.GetViewAsync();

        Assert.Equal("ann", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["case StartAsync for ann", "case Pay for ben", "case GetViewAsync for ben"], Effects);
    }

    [Fact]
    public async Task Patching_AfterAGuardedChange_ShowsTheOldViewOnlyForTheOldInstance()
    {
        await StartCaseAsync(run => ShowAsync(run.Context, "old"));
        await RunAsync();

        await DeployAsync(run => ShowAsync(run.Context, run.Context.IsChanged("new text") ? "new" : "old"));
        var later = Cluster.Get<ICase>("later");
        await later.StartAsync("input");
        foreach (var instance in new[] { Case, later })
        {
            await instance.Pay(new(5));
            Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(instance)).Phase);
        }

        Assert.Equal(("old", "new"), ((await Case.GetViewAsync())!.Owner, (await later.GetViewAsync())!.Owner));

        static async Task<string> ShowAsync(IWorkflowContext context, string text)
        {
            context.SetView(new CaseView(await context.StepAsync(text, _ => text), CaseStage.Open));
            await context.ReceiveAsync<Payment>("payment");
            return text;
        }
    }

    [Fact]
    public async Task NexusMessaging_WithinOneCluster_AsksReadsAndSignalsAnotherWorkflow()
    {
        await StartAsync(async run =>
        {
            var basket = run.Context.To<IBasket>("remote");
            var answered = await basket.CallAsync("add", remote => remote.Add("ann", new("tea")));
            var shown = await run.Context.StepAsync(
                "read", step => step.Services.GetRequiredService<IMesh>().Get<IBasket>("remote").GetViewAsync());
            await basket.CallAsync("check out", remote => remote.CheckOut(new()));
            return $"{answered} {shown!.Cents} {await basket.RunAsync("result", "ann")}";
        });

        Assert.Equal("300 300 300", await CompleteAsync());
    }

    [Fact]
    public async Task ActivityHeartbeatingCancellation_AfterAFailure_ContinuesAndCanBeCancelled()
    {
        await StartAsync(run => run.Context.StepAsync("progress", async step =>
        {
            Record($"from {step.GetCheckpoint<int>()}");
            await step.CheckpointAsync(step.GetCheckpoint<int>() + 5);
            await (step.Attempt == 1 ? Task.FromException(new IOException()) : Task.Delay(Hour, run.Clock, step.CancellationToken));
            return "finished";
        }, run.Token));
        await Cluster.RunFor(Job, TimeSpan.FromSeconds(5));

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Cluster.RunToEnd(Job)).Phase);
        Assert.Equal(["from 0", "from 5"], Effects.Where(effect => effect.StartsWith("from", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Polling_Frequently_RepeatsAnAttemptThatHangs()
    {
        var options = new StepOptions { Timeout = Day, CheckpointTimeout = TimeSpan.FromMinutes(5) };
        await StartAsync(run => run.Context.StepAsync("poll", async step =>
        {
            for (var polls = step.GetCheckpoint<int>(); polls < 4; await step.CheckpointAsync(++polls))
            {
                await Task.Delay(polls == 2 && step.Attempt == 1 ? Hour : TimeSpan.FromSeconds(1), run.Clock, step.CancellationToken);
            }

            return $"attempt {step.Attempt}";
        }, options));

        Assert.Equal("attempt 2", await CompleteAsync());
    }

    [Fact]
    public async Task Polling_Infrequently_IsListedWithItsLastErrorUntilItSucceeds()
    {
        var options = new StepOptions { MaxAttempts = int.MaxValue, RetryDelay = Hour, MaxRetryDelay = Hour };
        await StartAsync(run => run.Context.StepAsync(
            "poll", string (step) => step.Attempt < 12 ? throw new IOException("not yet") : $"attempt {step.Attempt}", options));
        var started = Clock.GetUtcNow();

        await SettleAsync();

        var listed = Assert.Single((await Cluster.Query<IJob, WorkflowInfo>().GetPageAsync(limit: 10)).Items).Value;
        Assert.Equal((WorkflowPhase.Running, true), (listed.Phase, listed.Reason is not null));
        Assert.Equal("attempt 12", await CompleteAsync());
        Assert.InRange(Clock.GetUtcNow() - started, 11 * Hour, 12 * Hour);
    }

    [Fact]
    public async Task StandaloneActivity_AsAWorkflowOfOneStep_IsAwaitedListedAndCounted()
    {
        await StartAsync(run => run.Context.StepAsync("greet", _ => $"Hello, {run.Input}", new() { Limit = Limit }));

        Assert.Equal("Hello, input", await CompleteAsync());
        Assert.Equal(1, await Cluster.Query<IJob, WorkflowInfo>().Where(info => info.Phase != WorkflowPhase.Running).CountAsync());
    }

    private async Task<T> GetAsync<T>()
        where T : class
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        return Cluster.Get<T>(Key);
    }

    private sealed class CallRecorder(Scripts scripts, IMeshContext<Tenant> tenant) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            if (call is { Service: "case" or "wizard", MethodInfo.Name: "StartAsync" or "Pay" or "GetViewAsync" })
            {
                var caller = tenant.TryGetValue(out var known) ? $" for {known.Name}" : "";
                scripts.Effects.Enqueue($"{call.Service} {call.MethodInfo.Name}{(call.IsWorkflowCall ? " by a workflow" : caller)}");
            }

            return next(call);
        }
    }

    private sealed class CountingFilter(Scripts scripts) : IStepFilter
    {
        public Task InvokeAsync(StepCall call, Func<Task> next)
        {
            if (call.Name == "greet")
            {
                scripts.Effects.Enqueue($"{call.Workflow}/{call.Key} {call.Name}");
            }

            return next();
        }
    }
}
