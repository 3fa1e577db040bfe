using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>An instance's input is its partition, and each step takes ten seconds unless a test says otherwise.</summary>
public sealed class LimitTests(ITestOutputHelper output) : CaseTest(output)
{
    private static readonly TimeSpan Work = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Concurrency_AcrossNodesAndWorkflows_IsNeverExceededAndFullyUsed()
    {
        LimitSettings = limit => limit.Concurrency = 3;
        await StartClusterAsync(ShipAsync, nodes: 3);
        var began = Clock.GetUtcNow();
        IWorkflow<string, string>[] instances =
            [.. Enumerable.Range(0, 12).Select(number =>
                number % 2 == 0 ? Cluster.Get<IJob>($"{number}") : (IWorkflow<string, string>)Get($"{number}"))];
        foreach (var instance in instances)
        {
            await instance.StartAsync("acme");
        }

        var starts = new List<double>();
        foreach (var instance in instances)
        {
            starts.Add(((await Cluster.RunToEnd(instance)).EndedAt!.Value - Work - began).TotalSeconds);
        }

        Assert.Equal([0, 0, 0, 10, 10, 10, 20, 20, 20, 30, 30, 30], starts.Order());
        await AssertNoSlotIsHeldAsync();
    }

    [Fact]
    public async Task Partitions_WithOneLongQueue_AreServedInTurnWithinTheirOwnLimit()
    {
        LimitSettings = limit => (limit.Concurrency, limit.ConcurrencyPerPartition) = (2, 1);
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2", "a3", "a4", "b1", "c1");
        var limit = await GetLimitAsync();
        Assert.Equal(["a1", "b1"], limit.Holders.Select(holder => holder.Key).Order(StringComparer.Ordinal));
        Assert.Equal((4, Limit), (limit.WaiterCount, Assert.Single((await Get("c1").GetStatusAsync()).Open).Limit));

        await RunAsync("a4", seconds: 20);

        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("c1")).Phase);
        await Cluster.RunToEnd(Get("a4"));
        Assert.Equal(["a1", "a2", "a3", "a4"], Effects.Where(key => key[0] == 'a'));
    }

    [Fact]
    public async Task Rate_WithABacklog_LetsItsCountBeginInEachPeriodAndRefundsWhatIsUnused()
    {
        LimitSettings = limit => limit.Rate = new(2, TimeSpan.FromMinutes(5));
        await StartClusterAsync(ShipAsync);
        var began = Clock.GetUtcNow();
        await StartEachAsync("a1", "a2", "a3", "a4", "a5", "a6");
        await Get("a3").TerminateAsync();

        var minutes = new List<int>();
        foreach (var key in new[] { "a1", "a2", "a4", "a5", "a6" })
        {
            minutes.Add((int)((await Cluster.RunToEnd(Get(key))).EndedAt!.Value - began).TotalMinutes);
        }

        Assert.Equal([0, 0, 5, 5, 10], minutes);
    }

    [Fact]
    public async Task Slot_HoweverItsAttemptEnds_IsReleasedAtOnce()
    {
        await StartClusterAsync(run => run.Context.StepAsync(
            "ship",
            async step =>
            {
                await Task.Delay(run.Input is "cancelled" or "terminated" ? Day : TimeSpan.Zero, run.Clock, step.CancellationToken);
                return run.Input switch
                {
                    "refused" => throw MeshException.Refused("no", "No."),
                    "retried" => throw new IOException(),
                    _ => "shipped",
                };
            },
            new() { Limit = Limit, RetryDelay = TimeSpan.FromHours(1) },
            run.Token));

        foreach (var ending in new[] { "succeeded", "refused", "retried", "cancelled", "terminated" })
        {
            await Get(ending).StartAsync(ending);
            await RunAsync(ending);
            await (ending == "cancelled" ? Get(ending).CancelAsync() : ending == "terminated" ? Get(ending).TerminateAsync() : default);
            await RunAsync(ending);
            await AssertNoSlotIsHeldAsync();
        }
    }

    [Fact]
    public async Task Slot_OfALostNode_IsReleasedWhenTheLeaseExpires()
    {
        await StartClusterAsync(ShipAsync, nodes: 3);
        await StartEachAsync("a1");

        await Cluster.KillOwnerOf<ICase>("a1");
        await StartEachAsync("a2");

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Get("a2"))).Phase);
        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Get("a1"))).Phase);
        await AssertNoSlotIsHeldAsync();
    }

    [Fact]
    public async Task Grant_ToABlockedInstance_IsReleasedAndAskedForAgainAfterTheRepair()
    {
        var hasBug = false;
        await StartClusterAsync(run => hasBug && run.Context.Key == "a2" ? throw new FormatException() : ShipAsync(run));
        await StartEachAsync("a1", "a2", "a3");
        hasBug = true;

        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("a3", seconds: 25)).Phase);

        Assert.Equal(WorkflowPhase.Blocked, (await Get("a2").GetStatusAsync()).Phase);
        hasBug = false;
        await Operations.ResumeAsync("case", "a2", default);
        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Get("a2"))).Phase);
    }

    [Fact]
    public async Task Slot_WhoseReleaseWasDropped_IsReclaimed()
    {
        SwitchOff(Safeguard.EndedAttemptsRelease);
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2");

        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("a2", seconds: 90)).Phase);
        await WaitUntilAsync(() => IsLogged("Slot reclaimed", "'a1'"));
    }

    [Fact]
    public async Task Step_WhoseAskWasDropped_AsksAgain()
    {
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2");

        await CallSystemAsync(
            LimitCalls.Service, Limit, "$release", "release", new SlotRelease(ReadStored("a2").Open[0].Slot!, ReleaseCause.Unused));

        Assert.Equal(WorkflowPhase.Running, (await RunAsync("a2", seconds: 300)).Phase);
        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("a2", seconds: 400)).Phase);
    }

    [Fact]
    public async Task LongStep_ThatTheLimitChecks_KeepsItsSlotAndTheWaitDoesNotCountTowardTheNextTimeout()
    {
        await StartClusterAsync(run => run.Context.StepAsync(
            "ship",
            async step =>
            {
                Record(run.Context.Key);
                await Task.Delay(TimeSpan.FromMinutes(4), run.Clock, step.CancellationToken);
                return "shipped";
            },
            new() { Limit = Limit, Timeout = TimeSpan.FromMinutes(5), MaxAttempts = 1 }));
        await StartEachAsync("a1", "a2");

        await RunAsync("a2", seconds: 230);

        Assert.Equal(["a1"], Effects);
        Assert.Equal("shipped", (await Cluster.RunToEnd(Get("a2"))).Result);
    }

    [Fact]
    public async Task Waiter_WhoseLimitADeploymentRemovesFromTheStep_RunsWithoutIt()
    {
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2");

        await DeployAsync(run => run.Context.StepAsync("ship", _ => "free"));

        Assert.Equal("free", (await Cluster.RunToEnd(Get("a2"))).Result);
        await Cluster.RunToEnd(Get("a1"));
        await AssertNoSlotIsHeldAsync();
    }

    [Fact]
    public async Task Limit_OwnedByANodeWithoutIt_HasTheSettingsOfItsWaiters()
    {
        var names = Enumerable.Range(0, 40).Select(number => $"limit-{number}").ToList();
        ConfigureMore = mesh => names.ForEach(name => mesh.AddLimit(name, limit => limit.Concurrency = 1));
        var chosen = "";
        await StartClusterAsync(run => ShipAsync(run, chosen));
        Configure = mesh => mesh.AddLimit("other", limit => limit.Concurrency = 5);
        var second = await Cluster.StartNode();
        chosen = names.First(name => Cluster.OwnerOf(LimitCalls.Service, name).Name == second.Name);

        await StartEachAsync("a1", "a2");

        Assert.Equal(["a1"], Effects);
        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("a2", seconds: 25)).Phase);
    }

    [Fact]
    public async Task Slots_OfAWorkflowThatNoNodeOffers_GoToOtherWorkflowsUntilItReturns()
    {
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2", "a3", "a4");
        var withCase = await ReplaceWithNodeWithoutCaseAsync();

        await Job.StartAsync("a");

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunFor(Job, TimeSpan.FromSeconds(140))).Phase);
        Assert.True(IsLogged("no node offers 'case'"));
        Configure = withCase;
        await Cluster.StartNode();
        await RunAsync("a4", seconds: 60);
        foreach (var key in new[] { "a1", "a2", "a3", "a4" })
        {
            Assert.Equal(WorkflowPhase.Completed, (await RunAsync(key, seconds: 60)).Phase);
        }

        await AssertNoSlotIsHeldAsync();
    }

    [Fact]
    public async Task Grants_ThatHavePiledUp_DoNotBeginTogether()
    {
        LimitSettings = limit => limit.Rate = new(1, TimeSpan.FromSeconds(12));
        await StartClusterAsync(ShipOrIdleAsync);
        await StartEachAsync("a1", "a2", "a3", "a4");
        await RunAsync("a1", seconds: 11);
        Configure = await ReplaceWithNodeWithoutCaseAsync();
        await PassAsync(TimeSpan.FromSeconds(35));

        await Cluster.StartNode();

        var ends = new List<DateTimeOffset>();
        foreach (var key in new[] { "a2", "a3", "a4" })
        {
            ends.Add((await Cluster.RunToEnd(Get(key))).EndedAt!.Value);
        }

        ends.Sort();
        Assert.All(ends.Zip(ends.Skip(1)), pair => Assert.True(pair.Second - pair.First >= Work));
    }

    [Fact]
    public async Task Rate_ThatADeploymentRaises_AppliesWithinAMinute()
    {
        LimitSettings = limit => limit.Rate = new(1, Day);
        await StartClusterAsync(ShipAsync);
        await StartEachAsync("a1", "a2");
        await RunAsync("a2", seconds: 130);

        LimitSettings = limit => limit.Rate = new(2, Day);
        await DeployAsync(ShipAsync);

        Assert.Equal(WorkflowPhase.Completed, (await RunAsync("a2", seconds: 90)).Phase);
    }

    [Fact]
    public async Task Rate_OfAnIdleLimit_OutlastsExpireAfter()
    {
        LimitSettings = limit => limit.Rate = new(1, Day);
        await StartClusterAsync(ShipOrIdleAsync, hocon: "mesh.service-defaults.expire-after = 1h");
        await StartEachAsync("a1");
        await Cluster.RunToEnd(Get("a1"));
        await PassAsync(TimeSpan.FromHours(3));

        await StartEachAsync("a2");

        Assert.Equal(["a1"], Effects);
    }

    [Theory]
    [InlineData("carier", null, "names the limit 'carier'")]
    [InlineData(null, "acme", "no effect without Limit")]
    public async Task Step_WithAnInvalidLimit_Blocks(string? limit, string? partition, string text)
    {
        await StartCaseAsync(run => run.Context.StepAsync("ship", _ => "shipped", new() { Limit = limit, Partition = partition }));

        AssertBlocked(await RunAsync(), "invalid-operation", text);
    }

    private ICase Get(string key) => Cluster.Get<ICase>(key);

    private Task<string> ShipAsync(Run run) => ShipAsync(run, Limit);

    private Task<string> ShipAsync(Run run, string limit) => run.Context.StepAsync(
        "ship",
        async step =>
        {
            Record(run.Context.Key);
            await Task.Delay(Work, run.Clock, step.CancellationToken);
            return "shipped";
        },
        new() { Limit = limit, Partition = run.Input });

    private async Task<string> ShipOrIdleAsync(Run run) =>
        run.Input == "idle" ? (await run.Context.ReceiveAsync<Payment>("payment")).Note : await ShipAsync(run);

    /// <summary>Moves the test's clock through the due times of the limit. The script must be <see cref="ShipOrIdleAsync"/>.</summary>
    private async Task PassAsync(TimeSpan time)
    {
        await Job.StartAsync("idle");
        await Cluster.RunFor(Job, time);
    }

    /// <summary>Starts instances whose partitions are the first letters of their keys.</summary>
    private async Task StartEachAsync(params string[] keys)
    {
        foreach (var key in keys)
        {
            await Get(key).StartAsync(key[..1]);
            await RunAsync(key);
        }
    }

    /// <summary>Leaves one node, which has the limit and the workflow <c>job</c>. Returns the settings of the node before.</summary>
    private async Task<Action<MeshBuilder>> ReplaceWithNodeWithoutCaseAsync()
    {
        var (first, withCase) = (Cluster.Nodes[0].Name, Configure);
        Configure = mesh => mesh.AddLimit(Limit, LimitSettings);
        await Cluster.StartNode();
        await Cluster.StopNode(first);
        return withCase;
    }

    private async Task<LimitStatus> GetLimitAsync()
    {
        await WaitUntilAsync(() => !Cluster.Database.Tables.AllMail.Any());
        return await Operations.GetLimitAsync(Limit, count: 10, default);
    }

    private async Task AssertNoSlotIsHeldAsync()
    {
        var limit = await GetLimitAsync();
        Assert.Equal((0, 0), (limit.HolderCount, limit.WaiterCount));
    }
}
