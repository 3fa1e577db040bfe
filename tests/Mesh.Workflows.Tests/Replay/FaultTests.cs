using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class FaultTests(ITestOutputHelper output) : WorkflowTest(output)
{
    /// <summary>On a busy machine, the endless loop reaches its limit after the default timeouts of the method and of the start.</summary>
    private const string LongTimeouts = "mesh { workflows.method-timeout = 1m, requests { default-deadline = 2m, max-deadline = 2m } }";

    public static TheoryData<string, string, string> Mistakes => new()
    {
        { "empty name", "invalid-operation", "invalid name of 0 characters" },
        { "reserved name", "invalid-operation", "cannot start with '$'" },
        { "unknown signal", "invalid-operation", "no method of IJob takes that type" },
        { "invalid options", "invalid-operation", "MaxAttempts is 0" },
        { "tuple result", "unwritable-value", "is a tuple" },
        { "read-only call", "invalid-operation", "use IMesh in a step" },
        { "empty key", "invalid-operation", "invalid receiver" },
        { "own child", "invalid-operation", "cannot be its own child" },
        { "large result", "value-too-large", "The result of 'job'" },
        { "many open", "limit-exceeded", "1001 open operations" },
        { "many messages", "limit-exceeded", "without waiting" },
        { "endless loop", "limit-exceeded", "100000 rounds without waiting" },
        { "context in step", "not-deterministic", "inside a step" },
        { "own cancellation", "workflow-threw", "OperationCanceledException" },
    };

    [Theory]
    [MemberData(nameof(Mistakes))]
    public async Task Mistake_BlocksWithItsRemedyAndNoCatchBlockSeesIt(string mistake, string code, string text)
    {
        await StartAsync(async run =>
        {
            try
            {
                return await MakeAsync(mistake, run.Context);
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                await Step(run.Context, "compensate");
                throw;
            }
        }, hocon: LongTimeouts);

        AssertBlocked(await SettleAsync(), code, text);
        Assert.Empty(Effects);
    }

    [Fact]
    public async Task Name_ThatIsUsedTwice_Blocks()
    {
        await StartAsync(async run => $"{await run.Context.StepAsync("item", _ => 1)} {await run.Context.StepAsync("item", _ => 2)}");

        AssertBlocked(await SettleAsync(), "duplicate-name", "'item' is used twice");
    }

    [Fact]
    public async Task Bug_KeepsItsEventButNoConsequence_AndADeploymentRepairsIt()
    {
        async Task<string> Order(Run run, bool hasBug)
        {
            var first = await run.Context.ReceiveAsync<Payment>("first");
            run.Context.To<IStock>("tea").Send("reserve", stock => stock.Reserve(1));
            var ship = Step(run.Context, "ship");
            _ = hasBug ? throw new FormatException("a secret") : 0;
            await ship;
            return $"{first.Cents} {(await run.Context.ReceiveAsync<Payment>("second")).Cents}";
        }

        await StartAsync(run => Order(run, hasBug: true));
        await Job.Pay(new(1));
        AssertBlocked(await SettleAsync(), "workflow-threw", "FormatException");
        await Job.Pay(new(2));
        Assert.Equal((0, 0), (Effects.Length, (await Cluster.Get<IStock>("tea").Read()).Reserved));
        Assert.True(IsLogged("Workflow blocked", "'42'", "a secret"));
        var info = Assert.Single((await Cluster.Query<IJob, WorkflowInfo>().Where(job => job.Phase == WorkflowPhase.Blocked).GetPageAsync()).Items).Value;
        Assert.DoesNotContain("a secret", info.Reason, StringComparison.Ordinal);

        await DeployAsync<SecondBuild>(run => Order(run, hasBug: false));
        Clock.Advance(TimeSpan.FromMinutes(1));

        await WaitForStatusAsync(status => status.Result == "1 2");
        await Cluster.Settle();
        Assert.Equal((1, 1), (Effects.Length, (await Cluster.Get<IStock>("tea").Read()).Reserved));
    }

    [Fact]
    public async Task Wait_AfterALongBlock_HasItsWholeTimeout()
    {
        var hasBug = true;
        await StartAsync(async run =>
        {
            await Step(run.Context, "reserve");
            _ = hasBug ? throw new FormatException() : 0;
            return $"{await run.Context.ReceiveAsync<Payment>("payment", 3 * Day)}";
        });
        Assert.True(Assert.Single((await Cluster.RunFor(Job, 4 * Day)).Open).HasEnded);

        hasBug = false;
        var status = await Operations.ResumeAsync("job", Key, default);

        Assert.Equal(Clock.GetUtcNow() + (3 * Day), Assert.Single(status.Open).DueAt);
    }

    [Fact]
    public async Task Query_ReturnsNoExceptionMessageAndNoSignal()
    {
        await StartAsync(_ => throw new FormatException("a secret"));
        await Job.Pay(new(1, "another secret"));

        var (_, state) = Assert.Single((await Cluster.Query<IJob, Dictionary<string, System.Text.Json.JsonElement>>().GetPageAsync()).Items);

        Assert.Equal(["endedAt", "phase", "reason", "startedAt"], state.Keys.Order());
        Assert.DoesNotContain("secret", string.Concat(state.Values), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Instance_BlockedForTenMinutes_RaisesAnAlarmUntilItEnds()
    {
        await StartAsync(_ => throw new FormatException());
        for (var minute = 0; minute < 10; minute++)
        {
            Assert.Empty(Cluster.Nodes[0].State.Alarms);
            await Cluster.RunFor(Job, TimeSpan.FromMinutes(1));
        }

        await WaitUntilAsync(() => Cluster.Nodes[0].State.Alarms is [{ Kind: "workflow-blocked", Subject: "job" }]);
        await Operations.TerminateAsync("job", Key, null, default);
        await WaitUntilAsync(() => Cluster.Nodes[0].State.Alarms is []);
    }

    [Fact]
    public async Task Await_OfSomethingElse_BlocksInTheFirstRun()
    {
        await StartAsync(async _ =>
        {
            await Task.Delay(Day);
            return "done";
        });

        AssertBlocked(await Job.GetStatusAsync(), "not-deterministic", "Task.Delay");
    }

    [Fact]
    public async Task Replay_OfTheSameBuildThatAddsAStep_Blocks()
    {
        var flag = false;
        await StartAsync(async run =>
        {
            await (flag ? Step(run.Context, "extra") : Task.CompletedTask);
            return $"{await run.Context.ReceiveAsync<Approval>("approval")}";
        });

        flag = true;
        await Job.Approve(new());

        AssertBlocked(await SettleAsync(), "not-deterministic", "same build", "'extra'");
        Assert.Empty(Effects);
    }

    [Theory]
    [InlineData("auto", WorkflowPhase.Blocked)]
    [InlineData("off", WorkflowPhase.Completed)]
    public async Task Step_ThatChangesACapturedList_IsExposedOnlyByAlwaysReplaying(string setting, WorkflowPhase phase)
    {
        await StartAsync(
            async run =>
            {
                var items = new List<string>();
                await run.Context.StepAsync("find", _ => items.Add("tea"));
                await Step(run.Context, "check");
                await Task.WhenAll(items.Select(item => Step(run.Context, $"ship {item}")).DefaultIfEmpty(Task.CompletedTask));
                return items.Count == 1 ? "done" : throw new InvalidOperationException("The list is empty in a replay.");
            },
            hocon: $"mesh.workflows.always-replay = {setting}");

        Assert.Equal(phase, (await SettleAsync()).Phase);
    }

    [Fact]
    public async Task History_BeyondItsLimit_WarnsThenBlocksAndContinuesWithAHigherLimit()
    {
        async Task<string> Repeat(Run run)
        {
            for (var index = 0; index < 12; index++)
            {
                await Step(run.Context, $"item {index}");
            }

            return "done";
        }

        Configure = mesh => mesh.Set("mesh.workflows.max-entries", "10");
        await StartAsync(Repeat);
        AssertBlocked(await SettleAsync(), "limit-exceeded", "max-entries", "LoopAsync");
        Assert.True(IsLogged("History is approaching its limit"));

        Configure = _ => { };
        await DeployAsync<FirstBuild>(Repeat);
        await Operations.ResumeAsync("job", Key, default);

        Assert.Equal("done", await CompleteAsync());
        Assert.Equal(12, Effects.Length);
    }

    private static async Task<string> MakeAsync(string mistake, IWorkflowContext context)
    {
        await (mistake switch
        {
            "empty name" => context.SleepAsync("", Day),
            "reserved name" => context.SleepAsync("$start", Day),
            "unknown signal" => context.ReceiveAsync<Shortage>("shortage"),
            "invalid options" => context.StepAsync("ship", _ => 1, new() { MaxAttempts = 0 }),
            "tuple result" => context.StepAsync("ship", _ => (1, 2)),
            "read-only call" => context.To<IStock>("tea").CallAsync("read", stock => stock.Read()),
            "empty key" => context.To<IStock>("").CallAsync("reserve", stock => stock.Reserve(1)),
            "own child" => context.To<IJob>(Key).RunAsync("child", "input"),
            "many open" => Task.WhenAll(Enumerable.Range(0, 1_001).Select(index => context.SleepAsync($"pause {index}", Day))),
            "endless loop" => context.LoopAsync("loop", 0, _ => true, (_, state) => Task.FromResult(state)),
            "context in step" => context.StepAsync("outer", _ => context.StepAsync("inner", _ => 1)),
            "own cancellation" => Task.FromCanceled(new(canceled: true)),
            _ => Task.CompletedTask,
        });
        for (var index = 0; mistake == "many messages" && index < 6_001; index++)
        {
            context.To<IStock>("tea").Send($"reserve {index}", stock => stock.Reserve(1));
        }

        return mistake == "large result" ? new string('x', WorkflowValues.MaxBytes) : "done";
    }
}
