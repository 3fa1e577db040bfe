using System.Diagnostics.Metrics;
using System.Net;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class WorkflowPauseTests(ITestOutputHelper output) : PauseTest(output)
{
    private static readonly TimeSpan Work = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task PausedWorkflow_WithStartsSignalsSleepsAndCalls_HoldsOnlyItsStepsThroughADeployment()
    {
        await StartClusterAsync(RunScriptAsync);
        await Cluster.PauseAsync(CaseWorkflow);

        await Cluster.SendAsync(messages => messages.To<ICase>("a1").Send(instance => instance.StartAsync("input")));
        await Cluster.WaitUntilIdleAsync();
        await GetCase("a1").Pay(new(5));
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Cluster.RunToEnd(GetCase("a1")));
        Assert.Contains("'case' is paused", error.Message, StringComparison.Ordinal);
        await DeployAsync(RunScriptAsync);
        Assert.Equal("ship", Assert.Single((await Cluster.RunFor(GetCase("a1"), 3 * Day)).Open).Name);
        Assert.Empty(Effects);
        await Eventually.Async(() => Task.FromResult(ReadWaiting().Contains("case worker true 1")), () => string.Join(", ", ReadWaiting()), Timeout);

        await Cluster.ResumeAsync(CaseWorkflow);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal("run 1", (await GetCase("a1").GetStatusAsync()).Result);

        async Task<string> RunScriptAsync(Run run)
        {
            await run.Context.ReceiveAsync<Payment>("pay");
            await run.Context.SleepAsync("sleep", Hour);
            await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1));
            return await ShipAsync(run);
        }
    }

    [Fact]
    public async Task PausedWorkflow_ThatSharesALimit_GivesAllSlotsToTheOtherWorkflowAtOnce()
    {
        Options = options => options.MaxConcurrentSteps = 1;
        LimitSettings = limit => limit.Concurrency = 3;
        await StartClusterAsync(run => ShipAsync(run, Work));
        await StartCasesAsync("a1", "a2", "a3", "a4", "a5"); // one runs, two have slots and wait for the worker, and two wait for slots
        await Cluster.Get<IJob>("a6").StartAsync("input");
        await Cluster.Get<IJob>("a7").StartAsync("input");

        await Cluster.PauseAsync(CaseWorkflow);

        await WaitUntilAsync(() => Effects.Length == 3);
        Assert.Equal(["a1", "a6", "a7"], Effects.Order(StringComparer.Ordinal));
        await RunAsync("a5", seconds: 60);
        await Cluster.WaitUntilIdleAsync();
        var limit = await Operations.GetLimitAsync(Limit, count: 0, default);
        Assert.Equal((3, 0L, 0L), (Effects.Length, limit.HolderCount, limit.WaiterCount));
        await Cluster.ResumeAsync(CaseWorkflow);
        foreach (var number in Enumerable.Range(1, 5))
        {
            Assert.Equal("run 1", (await Cluster.RunToEnd(GetCase($"a{number}"))).Result);
        }
    }

    [Fact]
    public async Task PausedWorkflow_WithABacklogInASharedLimit_UsesNoSlotToLeaveTheQueue()
    {
        await StartClusterAsync(run => ShipAsync(run, run.Context.Key == "a0" ? Work : TimeSpan.Zero));
        string[] keys = [.. Enumerable.Range(0, 12).Select(number => $"a{number}")];
        await StartCasesAsync(keys);
        await Cluster.Get<IJob>("a-other").StartAsync("input");
        await Cluster.PauseAsync(CaseWorkflow);

        await Cluster.RunToEnd(GetCase("a0"));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["a0", "a-other"], Effects);
        Assert.Equal(2, Cluster.Nodes[0].Services.GetRequiredService<NodeLimits>().Counters[Limit].Grants);
        Assert.All(keys[1..], key => Assert.True(ReadStored(key).Open is [{ Slot: null, QueuedAt: not null }]));
        await Cluster.ResumeAsync(CaseWorkflow);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(keys[1..].Order(StringComparer.Ordinal), Effects[2..].Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task PausedWorkflow_AloneInItsLimit_LeavesItsBacklogInTheQueue()
    {
        await StartClusterAsync(run => ShipAsync(run, run.Context.Key == "a0" ? Work : TimeSpan.Zero));
        await StartCasesAsync("a0", "a1", "a2", "a3");
        await Cluster.PauseAsync(CaseWorkflow);

        await Cluster.RunToEnd(GetCase("a0"));
        await Cluster.WaitUntilIdleAsync();

        var limit = await Operations.GetLimitAsync(Limit, count: 0, default);
        Assert.Equal((1, 0L, 3L), (Effects.Length, limit.HolderCount, limit.WaiterCount));
        await Cluster.ResumeAsync(CaseWorkflow);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["a0", "a1", "a2", "a3"], Effects.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task PausedWorkflow_WithAStepThatACrashHasEnded_RunsItOnlyAfterTheResume()
    {
        await StartClusterAsync(run => ShipAsync(run, Effects.Length == 0 ? Work : TimeSpan.Zero), nodes: 2);
        await StartCasesAsync("a1");
        await Cluster.PauseAsync(CaseWorkflow);

        await Cluster.KillOwnerOf<ICase>("a1");
        await Cluster.RunFor(GetCase("a1"), Hour);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["a1"], Effects);
        Assert.Equal(0L, (await Operations.GetLimitAsync(Limit, count: 0, default)).HolderCount);
        await Cluster.ResumeAsync(CaseWorkflow);
        Assert.Equal("run 2", (await Cluster.RunToEnd(GetCase("a1"))).Result);
    }

    [Fact]
    public async Task PausedWorkflow_UnderARate_DoesNotExceedTheRateAfterTheResume()
    {
        LimitSettings = limit => limit.Rate = new(1, Hour);
        await StartClusterAsync(ShipAsync);
        await StartCasesAsync("a1", "a2", "a3", "a4");
        await Cluster.PauseAsync(CaseWorkflow);
        await Cluster.RunFor(GetCase("a4"), 4 * Hour);

        await Cluster.ResumeAsync(CaseWorkflow);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(2, Effects.Length);
    }

    [Fact]
    public async Task PausedLimit_WithoutHolders_HasAReminderAndContinuesAtTheEndOfThePause()
    {
        await StartClusterAsync(ShipAsync, nodes: 2);
        await Cluster.PauseAsync(Carrier, 3 * Day);
        var end = Clock.GetUtcNow() + (3 * Day);
        await StartCasesAsync("a1");
        await Cluster.WaitUntilIdleAsync();
        Assert.NotNull(Cluster.Database.Tables.Read(new(LimitCalls.Service, Limit))!.Stored.Wake);

        var status = await Cluster.RunToEnd(GetCase("a1"));

        Assert.Equal("run 1", status.Result);
        Assert.InRange(status.EndedAt!.Value, end, end.AddMinutes(1));
    }

    [Fact]
    public async Task PausedLimit_WithAHolderThatWaitsForAWorker_DoesNotBeginThatStep()
    {
        Options = options => options.MaxConcurrentSteps = 1;
        LimitSettings = limit => limit.Concurrency = 2;
        await StartClusterAsync(run => ShipAsync(run, Work));
        await StartCasesAsync("a1", "a2");

        await Cluster.PauseAsync(Carrier);
        await Cluster.RunToEnd(GetCase("a1"));
        await RunAsync("a2", seconds: 120);

        Assert.Equal(["a1"], Effects);
        await Cluster.ResumeAsync(Carrier);
        Assert.Equal("run 1", (await Cluster.RunToEnd(GetCase("a2"))).Result);
    }

    [Fact]
    public async Task PausedPartition_BesideOthers_HoldsOnlyItsOwnSteps()
    {
        await StartClusterAsync(ShipAsync);
        var tenant = PauseTarget.LimitPartition(Limit, "a");
        await Cluster.PauseAsync(tenant);

        await StartCasesAsync("a1", "b1");
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["b1"], Effects);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Cluster.RunToEnd(GetCase("a1")));
        Assert.Contains("the partition 'a' of the limit 'carrier'", error.Message, StringComparison.Ordinal);
        await Cluster.ResumeAsync(tenant);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["b1", "a1"], Effects);
    }

    [Fact]
    public async Task ChangedLimit_WithABacklog_AppliesAtOnceAndAfterADeploymentUntilItIsReset()
    {
        await StartClusterAsync(run => ShipAsync(run, Work));
        await StartCasesAsync("a1", "a2", "a3", "a4");

        await Cluster.Background.ChangeLimitAsync(Limit, new() { Concurrency = 3 }, "backlog", by: "anna");

        await WaitUntilAsync(() => Effects.Length == 3);
        await Cluster.RunToEnd(GetCase("a4"));
        await DeployAsync(ShipAsync);
        Assert.Equal("3 at a time (changed)", (await Operations.GetLimitAsync(Limit, count: 0, default)).Settings);
        var change = Assert.Single(await Cluster.Background.ListLimitChangesAsync());
        Assert.Equal(("anna", "backlog"), (change.By, change.Reason));
        await Cluster.Background.ResetLimitAsync(Limit);
        Assert.Equal("1 at a time", (await Operations.GetLimitAsync(Limit, count: 0, default)).Settings);
    }

    [Fact]
    public async Task PausedWorkflow_WithATimeout_WarnsAndStillTimesOut()
    {
        Options = options => options.Timeout = Hour;
        await StartClusterAsync(ShipAsync);

        var change = await Cluster.Background.PauseAsync(CaseWorkflow);
        await StartCasesAsync("a1");

        Assert.Contains("'case' has a Timeout", Assert.Single(change.Warnings), StringComparison.Ordinal);
        Assert.Equal(WorkflowPhase.Terminated, (await Cluster.RunToEnd(GetCase("a1"))).Phase);
        Assert.Empty(Effects);
    }

    [Fact]
    public async Task PausedService_ThatAWorkflowCalls_IsNamedByRunToEnd()
    {
        await StartClusterAsync(async run => $"{await run.Context.To<IStock>("tea").CallAsync("reserve", stock => stock.Reserve(1))}");
        await Cluster.PauseAsync(PauseTarget.Service("stock"));
        await Job.StartAsync("input");

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Cluster.RunToEnd(Job));

        Assert.Contains("'stock' is paused", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task CircuitBreaker_WhileTheDependencyIsDown_UsesOneAttemptForEachMinute()
    {
        var began = Clock.GetUtcNow();
        ConfigureMore = mesh => mesh.AddStepFilter<CircuitBreaker>();
        await StartClusterAsync(run => run.Context.StepAsync(
            "ship",
            step => run.Clock.GetUtcNow() < began.AddSeconds(150)
                ? throw new HttpRequestException("down", inner: null, HttpStatusCode.ServiceUnavailable)
                : Task.FromResult($"run {step.Run}"),
            new() { Limit = Limit }));

        await Job.StartAsync("input");

        Assert.Equal("run 4", await CompleteAsync());
    }

    private List<string> ReadWaiting()
    {
        var (values, factory) = (new List<string>(), Cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name == "mesh.workflows.waiting")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => values.Add($"{tags[0].Value} {tags[1].Value} {tags[2].Value} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }
}

// recipe: docs/guides/workflow-steps.md
public sealed class CircuitBreaker(IMeshBackground background) : IStepFilter
{
    public async Task InvokeAsync(StepCall call, Func<Task> next)
    {
        try
        {
            await next();
        }
        catch (HttpRequestException error) when (error.StatusCode == HttpStatusCode.ServiceUnavailable && call.Options.Limit is { } limit)
        {
            await background.PauseAsync(PauseTarget.Limit(limit), TimeSpan.FromMinutes(1), "The dependency answers 503.");
            throw;
        }
    }
}
// end recipe
