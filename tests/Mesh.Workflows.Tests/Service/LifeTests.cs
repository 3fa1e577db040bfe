using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class LifeTests(ITestOutputHelper output) : CaseTest(output)
{
    private static readonly WorkflowStartOptions Again = new() { Restart = WorkflowRestart.IfEnded };

    [MeshService("guarded")]
    internal interface IGuarded : IWorkflow<string>, IWorkflowControl<string>
    {
        [StartsInstance]
        ValueTask Pay(string input, Payment payment);
    }

    [MeshService("reopened")]
    internal interface IReopened : IWorkflow<string>, IWorkflowControl<string>
    {
        [AllowHttpControl]
        [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
        ValueTask Pay(string input, Payment payment);
    }

    [Fact]
    public async Task Restart_AfterTheEnd_HasItsOwnStepIdsChildrenHistoryAndView()
    {
        await StartCaseAsync(async run =>
        {
            if (run.Input == "child")
            {
                return run.Context.Key;
            }

            if (run.Input == "input")
            {
                run.Context.SetView(new CaseView("first", CaseStage.Open));
                await Step(run.Context, "only in the first run");
            }

            await run.Context.StepAsync("charge", step => Record(step.Id));
            return await run.Context.NewChild<IJob>().RunAsync("child", "child");
        });
        var first = await Cluster.RunToEnd(Case);

        await Case.StartAsync("again", Again);

        Assert.NotEqual(first.Result, (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(3, Effects.Distinct().Count());
        Assert.Equal(["start", "charge", "child"], (await Case.GetHistoryAsync()).Select(entry => entry.Name));
        Assert.Null(await Case.GetViewAsync());
    }

    [Fact]
    public async Task Restart_DependingOnThePhase_ReplacesOnlyWhatItsOptionNames()
    {
        var unsuccessful = new WorkflowStartOptions { Restart = WorkflowRestart.IfUnsuccessful };
        await StartCaseAsync(async run => run.Input + (await run.Context.ReceiveAsync<Payment>("payment")).Cents);

        await AssertRefusedAsync("already-started", () => Case.StartAsync("other", Again));
        await Case.TerminateAsync();
        await AssertRefusedAsync("already-started", () => Case.StartAsync("other", new()));
        await Case.StartAsync("other", unsuccessful);
        await Case.Pay(new(1));
        await Case.StartAsync("other", unsuccessful);

        Assert.Equal("other1", (await Case.GetStatusAsync()).Result);
        await AssertRefusedAsync("bad-arguments", () => Case.StartAsync("other", new() { Timeout = TimeSpan.Zero }));
    }

    [Fact]
    public async Task Restart_WhileAStepOfTheEarlierRunIsStillRunning_IgnoresItsResult()
    {
        var (first, second) = (new TaskCompletionSource<string>(), new TaskCompletionSource<string>());
        await StartCaseAsync(run => run.Context.StepAsync("work", _ =>
        {
            Record(run.Input);
            return run.Input == "input" ? first.Task : second.Task;
        }));
        await WaitUntilAsync(() => Effects.Length == 1);
        await Case.TerminateAsync();
        await Case.StartAsync("again", Again);
        await WaitUntilAsync(() => Effects.Length == 2);

        first.SetResult("late");
        await WaitUntilAsync(() => Operations.ActiveSteps == 1);
        second.SetResult("own");

        Assert.Equal("own", (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task Restart_WhileTheRunIsBeingCancelled_IsRefused()
    {
        await StartCaseAsync(async run => (await run.Context.ReceiveAsync<Payment>("refund", CancellationToken.None)).Note);
        await Case.CancelAsync();

        await AssertRefusedAsync("not-ended", () => Case.StartAsync("input", Again));
        await AssertRefusedAsync("not-ended", () => Case.StartAndPay("input", new(1)));
        await Case.StartAsync("input");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restart_ThatNamesTheChildOfTheEarlierRun_BlocksUntilThatChildIsDeleted(bool deletesFirst)
    {
        await StartCaseAsync(run => run.Input == "child"
            ? run.Context.StepAsync("work", step => step.Id)
            : run.Context.To<ICase>("gift").RunAsync("child", "child"));
        var first = await Cluster.RunToEnd(Case);

        if (deletesFirst)
        {
            await Case.DeleteAsync();
        }

        await Case.StartAsync("input", Again);

        await WaitUntilAsync(() => ReadStored().Phase != WorkflowPhase.Running);
        AssertBlocked(await WaitUntilNotRunningAsync(), "duplicate-child", "an earlier run");
        await Cluster.Get<ICase>("gift").DeleteAsync();
        await Operations.ResumeAsync("case", Key, default);
        Assert.NotEqual(first.Result, (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task Restart_OfAChildBeforeItsParentAsksForTheResult_FailsTheOperation()
    {
        await StartCaseAsync(run =>
        {
            var gift = run.Context.To<ICase>("gift");
            if (run.Input == "first")
            {
                // This message is stored together with the confirmation of the start, so it arrives before the parent can ask.
                gift.Send("restart", child => child.StartAsync("second", Again));
            }

            return run.Input == "input" ? gift.RunAsync("child", "first") : Task.FromResult(run.Input);
        });

        var status = await Cluster.RunToEnd(Case);

        Assert.Equal((null, "child-replaced"), (status.Result, status.Error?.Code));
        Assert.Equal("second", (await Cluster.Get<ICase>("gift").GetStatusAsync()).Result);
    }

    [Fact]
    public async Task StartAndSignal_InOneCommit_StartsOnlyIfNoRunIsActive()
    {
        ConfigureMore = mesh => mesh.AddFilter<RejectAfterwards>();
        await StartClusterAsync(async run =>
            $"{run.Input} {(await run.Context.ReceiveAsync<Payment>("first")).Cents} "
            + $"{(await run.Context.ReceiveAsync<Payment>("second")).Cents}");
        await AssertRefusedAsync("rejected", () => Case.StartAndPay(RejectAfterwards.Mark, new(9)));
        Assert.Equal(WorkflowPhase.NotStarted, (await Case.GetStatusAsync()).Phase);

        await Case.StartAndPay("anna", new(1));
        await Case.StartAndPay("ben", new(2));
        Assert.Equal("anna 1 2", (await Case.GetStatusAsync()).Result);
        await Case.StartAndPay("cleo", new(3));
        await Case.Pay(new(4));

        Assert.Equal("cleo 3 4", (await Case.GetStatusAsync()).Result);
    }

    [Fact]
    public async Task StartAndSignal_ThatCanRestart_IsHiddenFromExternalCallersUnlessItIsAllowed()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IReopened, ReopenedWorkflow>();
        await StartClusterAsync(run => Task.FromResult(run.Input));
        var external = new RequestOptions { IsExternal = true };
        var allowed = Cluster.Get<IReopened>(Key, external);

        Assert.Equal("unknown-method", await GetCodeAsync(async () => await Cluster.Get<ICase>(Key, external).StartAndPay("x", new(1))));
        await allowed.Pay("input", new(1));

        Assert.Equal(WorkflowPhase.Completed, (await allowed.GetStatusAsync()).Phase);
        Assert.Equal("unknown-method", await GetCodeAsync(async () => await allowed.DeleteAsync()));
    }

    [Fact]
    public async Task Timeout_OfTheStartOrOfTheWorkflow_TerminatesTheRunEvenIfItIsBlocked()
    {
        Options = options => options.Timeout = Day;
        await StartCaseAsync(
            async run => run.Input == "bug" ? throw new FormatException() : (await run.Context.ReceiveAsync<Payment>("payment")).Note);
        var (began, blocked) = (Clock.GetUtcNow(), Cluster.Get<ICase>("blocked"));
        await blocked.StartAsync("bug", new() { Timeout = TimeSpan.FromMinutes(3) });
        Assert.Equal(began.AddMinutes(3), (await blocked.GetStatusAsync()).TimeoutAt);

        var status = await Cluster.RunToEnd(Case);

        Assert.Equal((WorkflowPhase.Terminated, "workflow-timed-out", began + Day), (status.Phase, status.Error?.Code, status.EndedAt));
        Assert.Equal("workflow-timed-out", await GetCodeAsync(() => blocked.GetResultAsync()));
        Assert.True(IsLogged("Workflow timed out"));
    }

    [Fact]
    public async Task StartAndSignal_AfterTheTimeoutButBeforeItsReminder_StartsANewRun()
    {
        await StartClusterAsync(async run => run.Input + (await run.Context.ReceiveAsync<Payment>("payment")).Cents);
        await Case.StartAsync("first", new() { Timeout = TimeSpan.FromHours(1) });
        Clock.AdjustTime(Clock.GetUtcNow().AddHours(1)); // fires no timer

        await Case.StartAndPay("second", new(7));

        Assert.Equal("second7", (await Case.GetStatusAsync()).Result);
    }

    [Fact]
    public async Task TerminateAndDelete_FromCode_EndTheRunAndFreeItsKey()
    {
        await StartCaseAsync(async run => (await run.Context.ReceiveAsync<Payment>("payment")).Note);
        await AssertRefusedAsync("not-ended", () => Case.DeleteAsync());

        await Case.TerminateAsync("refunded");
        await Case.TerminateAsync("ignored");
        Assert.Equal("A caller terminated the workflow: refunded", (await Case.GetStatusAsync()).Error?.Message);
        await Case.DeleteAsync();
        await Case.DeleteAsync();

        Assert.Equal((WorkflowPhase.NotStarted, 0), ((await Case.GetStatusAsync()).Phase, (await Case.GetHistoryAsync()).Count));
        await AssertRefusedAsync("not-started", () => Case.TerminateAsync());
        await Case.StartAsync("other");
        Assert.Equal(WorkflowPhase.Running, (await Case.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task Authorize_OnRunAsync_ProtectsEveryStandardMethod()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IGuarded, GuardedWorkflow>();
        await StartClusterAsync(_ => Task.FromResult(""));
        var anonymous = Cluster.Get<IGuarded>(Key);

        await AssertRefusedAsync("unauthenticated", () => anonymous.StartAsync("input", Again));
        await AssertRefusedAsync("unauthenticated", () => anonymous.Pay("input", new(1)));
        await AssertRefusedAsync("unauthenticated", () => anonymous.RetryAsync());

        var user = Cluster.WithContext(MeshUser.From(new(new ClaimsIdentity([], "test")))).Get<IGuarded>(Key);
        await user.Pay("input", new(1));

        await AssertRefusedAsync("unauthenticated", async () => await anonymous.GetStatusAsync());
        await AssertRefusedAsync("unauthenticated", async () => await anonymous.GetHistoryAsync());
        await AssertRefusedAsync("unauthenticated", () => anonymous.CancelAsync());
        await AssertRefusedAsync("unauthenticated", () => anonymous.TerminateAsync());
        await AssertRefusedAsync("unauthenticated", () => anonymous.DeleteAsync());
        Assert.Equal(WorkflowPhase.Completed, (await user.GetStatusAsync()).Phase);
    }

    private sealed class ReopenedWorkflow : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.ReceiveAsync<Payment>("payment", cancellationToken);
    }

    private sealed class GuardedWorkflow : IWorkflowDefinition<string>
    {
        [Authorize]
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
            context.ReceiveAsync<Payment>("payment", cancellationToken);
    }
}
