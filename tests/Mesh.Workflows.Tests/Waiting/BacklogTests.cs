using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Each step records its key and its run, and then waits until the test opens a gate.</summary>
public sealed class BacklogTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string OneWorker = "mesh.workflows { steps = 1, stop-grace = 0s }";

    private readonly TaskCompletionSource<string> _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IServiceProvider Services => Cluster.Nodes[0].Services;

    [Theory]
    [InlineData("plain")]
    [InlineData("limited")]
    public async Task Waiters_ForHours_CommitNothing(string input)
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 1);
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(50, input);
        var watched = input == "plain" ? keys[1..] : keys[40..]; // the oldest waiters of a limit ask again
        var before = CountCommits(watched);

        await PassAsync(TimeSpan.FromHours(1), times: 3);

        Assert.Equal(before, CountCommits(watched));
        Assert.All(watched, key => Assert.True(ReadRow(key).Wake > Clock.GetUtcNow().AddHours(12)));
        Assert.Equal(1, Operations.ActiveSteps);
        await AssertAllCompleteAsync(keys);
    }

    [Fact]
    public async Task Waiters_MoreThanFitInMemory_RunOnceInOrderWithThreeCommitsEach()
    {
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(WorkerQueue.MaxCount + 40);
        var last = Assert.Single((await Get(keys[^1]).GetStatusAsync()).Open);
        Assert.Equal((false, null, Clock.GetUtcNow()), (last.IsRunning, last.DueAt, last.QueuedAt));

        await AssertAllCompleteAsync(keys);

        Assert.Equal(keys.Select(key => $"{key} run 1"), Effects);

        // The first job renews its lease while the others start, so another job shows the commits without a queue.
        await Get("unqueued").StartAsync("plain");
        await AssertAllCompleteAsync(["unqueued"]);
        Assert.Equal((2, 3), (ReadRow("unqueued").Version, ReadRow(keys[^1]).Version));
    }

    [Fact]
    public async Task Waiters_WhenANodeJoins_MoveWithTheirKeys()
    {
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(40);

        var second = await Cluster.StartNode();

        await PassUntilAsync(() => second.Services.GetRequiredService<IWorkflowOperations>().ActiveSteps == 1);
        await AssertAllCompleteAsync(keys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiters_WhenTheirNodeIsKilledOrLeaves_HaveTheirFirstRunElsewhere(bool isKilled)
    {
        await StartClusterAsync(WorkAsync, nodes: 2, OneWorker);
        var keys = await StartJobsAsync(30);
        await WaitUntilAsync(() => Effects.Length == 2);
        var waiting = keys.Select(key => $"{key} run 1").Except(Effects).ToArray();

        await (isKilled ? Cluster.KillNode("node2") : Cluster.StopNode("node2"));

        _gate.SetResult("done");
        foreach (var key in keys)
        {
            Assert.Equal("done", (await Cluster.RunToEnd(Get(key))).Result);
        }

        Assert.Empty(waiting.Except(Effects));
        Assert.All(keys, key => Assert.True(ReadInstance(key).EndedAt < Clock.Start.AddHours(1)));
    }

    [Fact]
    public async Task Worker_OfARejectedStartOrACanceledWaiter_GoesToTheNextJob()
    {
        Configure = mesh => mesh.AddFilter<RejectAfterwards>();
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        await AssertRefusedAsync("rejected", () => Job.StartAsync(RejectAfterwards.Mark));
        var keys = await StartJobsAsync(3);

        await Get(keys[1]).CancelAsync();

        await AssertAllCompleteAsync([keys[0], keys[2]]);
        Assert.Equal(["j000 run 1", "j002 run 1"], Effects);
    }

    [Fact]
    public async Task TerminateAll_WithQueuedJobs_EndsTheRunningJobLast()
    {
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(4);
        var (operations, order) = (Services.GetRequiredService<WorkflowOperations>(), new ConcurrentQueue<string>());
        var filter = new InstanceFilter(Services.GetRequiredService<WorkflowEngine>().Definition.Service, [WorkflowPhase.Running], null, false);
        var command = new BulkInstanceCommand(operations, InstanceAction.Terminate, filter, (service, key, token) =>
        {
            order.Enqueue(key);
            return operations.GetStatusAsync(service, key, token);
        }, Clock);

        await command.RunAsync(isConfirmed: true, default).ToListAsync();

        Assert.Equal((keys.Length, keys[0]), (order.Count, order.Last()));
        await AssertAllCompleteAsync(keys);
    }

    [Fact]
    public async Task Step_WithASlotButNoWorker_KeepsItsSlotAndRuns()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 3);
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(5, "limited");

        await PassAsync(TimeSpan.FromMinutes(1), times: 3);

        var backlog = await GetBacklogAsync();
        Assert.Equal((2, 2), (backlog.ForWorker.Count, backlog.ForLimit.Count));
        await AssertAllCompleteAsync(keys);
    }

    [Fact]
    public async Task RateGrants_WhileAllWorkersAreBusy_AccumulateOnlyUpToTheConcurrency()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => (limit.Rate, limit.Concurrency) = (new(1, TimeSpan.FromSeconds(10)), 3));
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(6, "limited");

        await PassUntilAsync(() => keys.Count(key => ReadInstance(key).Open[0].QueuedAt is not null) >= 2);
        await PassAsync(TimeSpan.FromSeconds(10), times: 5);

        var backlog = await GetBacklogAsync();
        Assert.Equal((2, 3), (backlog.ForWorker.Count, backlog.ForLimit.Count));
    }

    [Fact]
    public async Task QueuedSteps_AfterTheMethodHasThrown_RunOnlyIfTheyHaveNeverRun()
    {
        await StartClusterAsync(
            async run =>
            {
                _ = run.Context.StepAsync("retried", _ => Fail(), new() { RetryDelay = TimeSpan.FromSeconds(1) });
                _ = WorkAsync(run);
                _ = Step(run.Context, "new");
                await run.Context.SleepAsync("delay", TimeSpan.FromMinutes(10));
                throw MeshException.Refused("given-up", "The job has given up.");
            },
            hocon: OneWorker);
        var key = (await StartJobsAsync(1))[0];
        await PassUntilAsync(() => ReadInstance(key).Open.Exists(open => open is { Failures: 1, QueuedAt: not null }));

        Clock.Advance(TimeSpan.FromMinutes(10));
        await PassUntilAsync(() => !ReadInstance(key).Open.Exists(open => open.Name == "delay"));
        _gate.SetResult("done");

        await WaitUntilAsync(() => ReadInstance(key).Phase == WorkflowPhase.Failed);
        Assert.Equal(["retried", "j000 run 1", "new"], Effects);

        string Fail()
        {
            Record("retried");
            throw new IOException();
        }
    }

    [Fact]
    public async Task Slot_ThatIsHandedOverEarly_GoesToOneWaiterAlthoughItsReleaseIsRepeated()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 1);
        await StartClusterAsync(WorkAsync);
        var keys = await StartJobsAsync(3, "limited");

        new EarlyReleases(Services.GetRequiredService<NodeLimits>().Calls).Add(ReadInstance(keys[0]).Open[0].Slot!);

        await WaitUntilAsync(() => Effects.Length == 2);
        await Operations.TerminateAsync("job", keys[0], reason: null, default);
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
        Assert.True(await Operations.GetLimitAsync("mail", count: 0, default) is { HolderCount: 1, WaiterCount: 1 });
        await AssertAllCompleteAsync(keys[1..]);
    }

    [Fact]
    public async Task Attempt_ThatIsHandedBackBeforeItBegins_DoesNotCountAsARun()
    {
        await StartClusterAsync(WorkAsync);
        var key = (await StartJobsAsync(1))[0];
        var report = new StepReport(ReadInstance(key).Open[0].Attempt!, StepEnding.Interrupted) { HasNotBegun = true };

        await Cluster.Client.SendAsync("job", key, new StepReports([report], []).ToPayload());

        var next = ReadInstance(key).Open[0];
        Assert.NotEqual(report.Attempt, next.Attempt);
        Assert.Equal(1, next.Runs);
        await AssertAllCompleteAsync([key]);
    }

    [Fact]
    public async Task Job_ThatEndsItsProcess_IsTheOnlyJobThatIsBlocked()
    {
        await StartClusterAsync(
            run => run.Context.StepAsync("work", async step =>
            {
                Record($"{run.Context.Key} run {step.Run}");
                await Task.Delay(TimeSpan.FromSeconds(run.Context.Key == "j001" ? 60 : 4), run.Clock, step.CancellationToken);
                return "done";
            }),
            nodes: 1);
        var keys = await StartJobsAsync(4);
        for (var run = 1; run <= 3; run++)
        {
            while (!Effects.Contains($"j001 run {run}"))
            {
                await Cluster.RunFor(Get("j001"), TimeSpan.FromSeconds(1));
            }

            await Cluster.KillNode(Cluster.Nodes[0].Name);
            await Cluster.StartNode();
        }

        AssertBlocked(await Cluster.RunFor(Get("j001"), TimeSpan.FromSeconds(12)), "step-lost");
        Assert.True(IsLogged("Crash suspect runs alone", "the step 'work'", "'j001'"));
        foreach (var key in keys.Where(key => key != "j001"))
        {
            Assert.Equal("done", (await Cluster.RunToEnd(Get(key))).Result);
            Assert.Contains($"{key} run 3", Effects);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiters_WhoseLimitADeploymentRemoves_RunWithinMinutes(bool keepsDefinition)
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Rate = new(1, Day));
        await StartClusterAsync(WorkAsync);
        _gate.SetResult("done");
        var keys = await StartJobsAsync(80, "limited");
        await PassAsync(TimeSpan.FromHours(1), times: 2);
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());

        Configure = keepsDefinition ? Configure : _ => { };
        await DeployAsync<SecondBuild>(run => run.Context.StepAsync("work", _ => "done"));

        await PassUntilAsync(() => keys.All(key => ReadInstance(key).Phase == WorkflowPhase.Completed));
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any(item => item.Message.Method == "$release"));
    }

    [Fact]
    public async Task BlockedInstance_BacksOffToAnHour_AndResumesSoonAfterADeployment()
    {
        await StartClusterAsync(_ => throw new FormatException());
        var key = (await StartJobsAsync(1))[0];
        foreach (var minutes in new[] { 1, 1, 2, 4, 8, 16, 32, 60 })
        {
            await WaitUntilAsync(() => ReadRow(key).Wake == Clock.GetUtcNow().AddMinutes(minutes));
            await PassAsync(TimeSpan.FromMinutes(minutes), times: 1);
        }

        await WaitUntilAsync(() => ReadRow(key).Wake == Clock.GetUtcNow().AddHours(1));
        await DeployAsync<SecondBuild>(_ => Task.FromResult("done"));

        await PassUntilAsync(() => ReadInstance(key).Phase == WorkflowPhase.Completed);
    }

    [Fact]
    public async Task Backlog_WithEachKindOfWait_IsCountedAndExported()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 1);
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        await StartJobsAsync(4, "limited");
        await PassAsync(TimeSpan.FromSeconds(3), times: 1);
        await Get("a").StartAsync("plain");
        await Get("b").StartAsync("plain");
        await Get("c").StartAsync("scheduled");
        await PassAsync(TimeSpan.FromSeconds(2), times: 1);

        Assert.Equal(new(new(2, TimeSpan.FromSeconds(2)), new(3, TimeSpan.FromSeconds(5)), 1, 1), await GetBacklogAsync());
        await WaitUntilAsync(() => ReadGauges().Count == 5);
        Assert.Equal(
            ["waiting limit 3", "waiting scheduled 1", "waiting worker 2", "waiting.age limit 5", "waiting.age worker 2"],
            ReadGauges().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task FinishedJobs_AfterKeepFor_LeaveNoData()
    {
        Configure = mesh => mesh.AddLimit("mail", limit => limit.Concurrency = 2);
        await StartClusterAsync(WorkAsync, hocon: OneWorker);
        var keys = await StartJobsAsync(5, "limited");
        await AssertAllCompleteAsync(keys);
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());

        Clock.Advance(7 * Day);

        await PassUntilAsync(
            () => keys.All(key => Cluster.Database.Tables.Read(new("job", key))?.Stored is null or { State: null, Wake: null }));
        Assert.Empty(Cluster.Database.Tables.Indexes.SelectMany(index => index.Values));
        Assert.Empty(await Get(keys[0]).GetHistoryAsync());
        Assert.True(await Operations.GetLimitAsync("mail", count: 0, default) is { HolderCount: 0, WaiterCount: 0 });
    }

    private IJob Get(string key) => Cluster.Get<IJob>(key);

    private StoredState ReadRow(string key) => Cluster.Database.Tables.Read(new("job", key))!.Stored;

    private Instance ReadInstance(string key) => RawJson.FromUtf8(ReadRow(key).State).ToRecord<WorkflowState>().Instance;

    private long CountCommits(string[] keys) => keys.Sum(key => ReadRow(key).Version);

    private Task<WorkflowBacklog> GetBacklogAsync() => Services.GetRequiredService<IWorkflowBacklogs>().GetAsync("job", default);

    private async Task<string> WorkAsync(Run run)
    {
        await (run.Input == "scheduled" ? run.Context.SleepAsync("delay", Day) : Task.CompletedTask);
        return await run.Context.StepAsync(
            "work",
            step =>
            {
                Record($"{run.Context.Key} run {step.Run}");
                return _gate.Task.WaitAsync(step.CancellationToken);
            },
            new() { Limit = run.Input == "limited" ? "mail" : null, Timeout = Day },
            run.Token);
    }

    private async Task<string[]> StartJobsAsync(int count, string input = "plain")
    {
        foreach (var node in Cluster.Nodes)
        {
            await node.Services.GetRequiredService<WorkflowEngine>().Backlog.CountAsync(default); // registers the index
        }

        var keys = Enumerable.Range(0, count).Select(number => $"j{number:000}").ToArray();
        foreach (var key in keys)
        {
            await Get(key).StartAsync(input);
        }

        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
        await Cluster.Settle();
        return keys;
    }

    /// <summary>Opens the gate. The clock stands still, so no reminder can wake a waiter.</summary>
    private Task AssertAllCompleteAsync(string[] keys)
    {
        _gate.TrySetResult("done");
        return WaitUntilAsync(() => Enumerable.Reverse(keys).All(key => ReadInstance(key).Phase == WorkflowPhase.Completed));
    }

    private async Task PassAsync(TimeSpan time, int times)
    {
        for (; times > 0; times--)
        {
            Clock.Advance(time);
            await Cluster.Settle();
        }
    }

    /// <summary>Moves the clock by at most five minutes.</summary>
    private Task PassUntilAsync(Func<bool> condition)
    {
        var end = Clock.GetUtcNow().AddMinutes(5);
        return Eventually.Async(
            async () =>
            {
                await PassAsync(TimeSpan.FromSeconds(1), Clock.GetUtcNow() < end ? 1 : 0);
                return condition();
            },
            () => "the instances have not continued",
            Timeout);
    }

    private List<string> ReadGauges()
    {
        var (values, factory) = (new List<string>(), Services.GetRequiredService<IMeterFactory>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name.StartsWith("mesh.workflows.waiting", StringComparison.Ordinal))
            {
                self.EnableMeasurementEvents(instrument, instrument.Name["mesh.workflows.".Length..]);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, name) => values.Add($"{name} {tags[1].Value} {value}"));
        listener.SetMeasurementEventCallback<double>((_, value, tags, name) => values.Add($"{name} {tags[1].Value} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }
}
