using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>
/// The samples that "Coming from Temporal" lists for views, requests, checkpoints, filters and limits. Each test has a sample's name.
/// </summary>
public sealed class TemporalSampleTests : CaseTest
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public TemporalSampleTests(ITestOutputHelper output)
        : base(output) => ConfigureMore = mesh => mesh
            .AddWorkflow<ILoyalty, LoyaltyWorkflow>()
            .AddWorkflow<IAlarm, AlarmWorkflow>()
            .AddWorkflow<ICharge, ChargeWorkflow>()
            .AddWorkflow<IBasket, BasketWorkflow>()
            .AddWorkflow<IWizard, WizardWorkflow>()
            .AddWorkflow<IPool, PoolWorkflow>()
            .AddWorkflow<IChat, ChatWorkflow>()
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
    public async Task SafeMessageHandlers_WithConcurrentRequests_HandlesOneAtATime()
    {
        var pool = await GetAsync<IPool>();

        var units = await Task.WhenAll(Enumerable.Range(0, 6).Select(job => pool.Borrow(25, new($"job {job}")).AsTask()));

        Assert.Equal(Enumerable.Range(1, 6), units.Order());
        Assert.Equal(6, (await pool.GetViewAsync())!.Jobs.Length);
    }

    [Fact]
    public async Task Mutex_BetweenWorkflows_LetsOneInAtATime()
    {
        await StartClusterAsync(async run =>
        {
            var (job, mutex) = (run.Context.Key, run.Context.To<IPool>("account 7"));
            await mutex.CallAsync("lock", pool => pool.Borrow(1, new(job)));
            await Step(run.Context, "enter");
            await run.Context.SleepAsync("work", Hour);
            await Step(run.Context, "leave");
            mutex.Send("unlock", pool => pool.Release(new(job)));
            return job;
        });
        IJob[] jobs = [Cluster.Get<IJob>("a"), Cluster.Get<IJob>("b")];

        await Task.WhenAll(jobs.Select(job => job.StartAsync("").AsTask()));
        await WaitUntilAsync(() => Effects.Length > 0);
        var first = (await Cluster.Get<IPool>("account 7").GetViewAsync())!.Jobs.Single();
        await Cluster.RunToEnd(Cluster.Get<IJob>(first));
        await Cluster.RunToEnd(Cluster.Get<IJob>(first == "a" ? "b" : "a"));

        Assert.Equal(["enter", "leave", "enter", "leave"], Effects);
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
        var options = new StepOptions { Timeout = Day, CheckpointTimeout = TimeSpan.FromSeconds(5) };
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
