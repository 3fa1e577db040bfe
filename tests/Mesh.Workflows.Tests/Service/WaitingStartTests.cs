using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Calls that overtake a start that was sent as a message.</summary>
public sealed class WaitingStartTests(ITestOutputHelper output) : CaseTest(output)
{
    private readonly TaskCompletionSource _isHeld = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _refusesStart;
    private bool _failsStart;

    private static WorkflowStartOptions Restart => new() { Restart = WorkflowRestart.IfEnded };

    [Theory]
    [InlineData("start", WorkflowPhase.Cancelled)]
    [InlineData("start", WorkflowPhase.Terminated)]
    [InlineData("restart", WorkflowPhase.Cancelled)]
    [InlineData("signal", WorkflowPhase.Cancelled)]
    public async Task CancelOrTerminate_WhileTheStartWaits_EndsThatRun(string start, WorkflowPhase phase)
    {
        await HoldMessagesAsync();
        if (start == "restart")
        {
            await Case.StartAsync("quick");
        }

        await SendAsync(start switch
        {
            "start" => job => job.StartAsync("input"),
            "restart" => job => job.StartAsync("input", new() { Restart = WorkflowRestart.IfEnded }),
            _ => job => job.StartAndPay("input", new(1)),
        });

        await (phase == WorkflowPhase.Cancelled ? Case.CancelAsync() : Case.TerminateAsync("obsolete"));

        var status = await ReleaseAsync();
        Assert.Equal((phase, 0), (status.Phase, Effects.Length));
        Assert.Equal(phase == WorkflowPhase.Terminated, status.Error!.Message.Contains("obsolete", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, false, WorkflowPhase.Cancelled)]
    [InlineData(null, true, WorkflowPhase.Cancelled)]
    [InlineData("start", false, WorkflowPhase.Terminated)]
    [InlineData("start", true, WorkflowPhase.Cancelled)]
    public async Task CancelOrTerminate_TheStartIsDelayed_SparesOnlyALaterStart(string? name, bool isInMailbox, WorkflowPhase phase)
    {
        await (isInMailbox ? HoldMessagesAsync() : StartClusterAsync(DelayedJobAsync));

        // A restart would also begin after the cancellation has ended the instance. In the mailbox, the start is already due.
        await SendLaterAsync(isInMailbox ? TimeSpan.Zero : Day);
        await (isInMailbox ? Task.CompletedTask : Cluster.WaitUntilIdleAsync());
        await (phase == WorkflowPhase.Cancelled ? Case.CancelAsync() : Case.TerminateAsync());
        _release.SetResult();
        await Cluster.AdvanceAsync(2 * Day);

        Assert.Equal((phase, 0), ((await Case.GetStatusAsync()).Phase, Effects.Length));

        await SendLaterAsync(Day);
        await Cluster.AdvanceAsync(Day);
        Assert.Equal((WorkflowPhase.Completed, 1), ((await Case.GetStatusAsync()).Phase, Effects.Length));

        ValueTask SendLaterAsync(TimeSpan delay) =>
            Cluster.SendAsync(messages => messages.To<ICase>(Key).SendAfter(delay, job => job.StartAsync("now", Restart), name));
    }

    [Fact]
    public async Task Cancel_OfAnEndedRun_RemovesItsDelayedRestart()
    {
        await StartClusterAsync(DelayedJobAsync);
        await Case.StartAsync("now");
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).SendAfter(Day, job => job.StartAsync("now", Restart)));
        await Cluster.WaitUntilIdleAsync();

        await Case.CancelAsync();
        await Cluster.AdvanceAsync(2 * Day);

        Assert.Equal((WorkflowPhase.Completed, 1), ((await Case.GetStatusAsync()).Phase, Effects.Length));
    }

    [Fact]
    public async Task DelayedCancel_ADelayedStartIsSentAfterIt_SparesThatStart()
    {
        await StartClusterAsync(DelayedJobAsync);
        await Case.StartAsync("now");
        await Cluster.WaitUntilIdleAsync();
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).SendAfter(Day, job => job.CancelAsync()));
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).SendAfter(2 * Day, job => job.StartAsync("now", Restart)));

        await Cluster.AdvanceAsync(3 * Day);

        Assert.Equal((WorkflowPhase.Completed, 2), ((await Case.GetStatusAsync()).Phase, Effects.Length));
    }

    [Fact]
    public async Task Cancel_OnlyASignalIsDelayed_KeepsTheSignalAndFindsNoInstance()
    {
        await StartClusterAsync(DelayedJobAsync);
        await Cluster.SendAsync(messages => messages.To<ICase>(Key).SendAfter(Day, job => job.Pay(new(1))));
        await Cluster.WaitUntilIdleAsync();

        await Assert.ThrowsAsync<MeshException>(async () => await Case.CancelAsync());

        Assert.Single((await Cluster.Background.ListAsync(new() { Name = "case", State = BackgroundState.Scheduled })).Items);
    }

    [Fact]
    public async Task Cancel_OfAnEndedRunWhileARepeatedStartWaits_SparesALaterRun()
    {
        await HoldMessagesAsync();
        await Case.StartAsync("quick");
        await SendAsync(job => job.StartAsync("quick"));

        await Case.CancelAsync();
        await Case.StartAsync("input", new() { Restart = WorkflowRestart.IfEnded });

        Assert.Equal(WorkflowPhase.Completed, (await ReleaseAsync()).Phase);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CancelOrTerminate_TheWaitingStartFails_SparesALaterRun(bool cancels)
    {
        await HoldMessagesAsync();
        _refusesStart = true;
        await SendAsync(job => job.StartAsync("refused"));
        await (cancels ? Case.CancelAsync() : Case.TerminateAsync());

        _release.SetResult();
        await Cluster.Settle();
        Assert.Equal(cancels ? WorkflowPhase.Cancelled : WorkflowPhase.Terminated, (await Case.GetStatusAsync()).Phase);
        await Case.StartAsync("input", Restart);

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Case)).Phase);
    }

    [Fact]
    public async Task Cancel_ADirectRestartOvertakesTheWaitingStart_SparesThatRun()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("input"));
        await Case.CancelAsync();

        await Case.StartAsync("input", Restart);

        Assert.Equal(WorkflowPhase.Completed, (await ReleaseAsync()).Phase);
        Assert.Null(ReadStored().Stopped);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CancelOrTerminate_TheFirstOperationIsAStep_EndsAtOnceAndRunsNoStep(bool cancels)
    {
        var phase = cancels ? WorkflowPhase.Cancelled : WorkflowPhase.Terminated;
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("now"));
        await SendAsync(job => job.StartAsync("now", Restart));

        await (cancels ? Case.CancelAsync() : Case.TerminateAsync());

        Assert.Equal(phase, (await Case.GetStatusAsync()).Phase);
        Assert.Equal((phase, 0), ((await ReleaseAsync()).Phase, Effects.Length));
        Assert.Null(ReadStored().Stopped);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cancel_OfAnActiveRunWhileARestartWaits_StaysCancelled(bool isSignal)
    {
        await HoldMessagesAsync();
        await Case.StartAsync("input");
        await (isSignal ? SendAsync(job => job.StartAndPay("now", new(1))) : SendAsync(job => job.StartAsync("now", Restart)));

        await Case.CancelAsync();

        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await ReleaseAsync()).Phase, Effects.Length));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cancel_ThenAnotherStart_RunsOnlyThatStart(bool isSent)
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("now", Restart));
        await Case.CancelAsync();

        await (isSent ? SendAsync(job => job.StartAsync("input", Restart)) : Case.StartAsync("input", Restart));

        var status = await ReleaseAsync();
        Assert.Equal(("input", 1), (status.Result, Effects.Length));
    }

    [Fact]
    public async Task Delete_WhileAStoppedStartWaits_RunsNoStepAndLeavesNothing()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("now"));
        await Case.TerminateAsync();

        await Case.DeleteAsync();

        Assert.Equal(WorkflowPhase.NotStarted, (await Case.GetStatusAsync()).Phase);
        _release.SetResult();
        await Cluster.Settle();
        Assert.Equal((WorkflowPhase.NotStarted, 0), ((await Case.GetStatusAsync()).Phase, Effects.Length));
    }

    [Fact]
    public async Task Cancel_WhileAFailedStartWaitsForItsRetry_RunsNoStep()
    {
        await HoldMessagesAsync();
        _failsStart = true;
        await SendAsync(job => job.StartAsync("now"));
        _release.SetResult();
        await Cluster.Settle();

        await Case.CancelAsync();

        _failsStart = false;
        Assert.NotNull(ReadStored().Stopped);
        Clock.Advance(TimeSpan.FromMinutes(1));
        await Cluster.Settle();
        Assert.Null(ReadStored().Stopped);
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Case.GetStatusAsync()).Phase, Effects.Length));
    }

    [Fact]
    public async Task Cancel_OfAChildWhoseStartWaits_FailsTheParentsOperation()
    {
        await HoldMessagesAsync();
        var parent = Cluster.Get<ICase>("parent");
        await parent.StartAsync("parent");

        await Case.CancelAsync();

        await ReleaseAsync();
        Assert.Equal(("workflow-cancelled", 0), ((await Cluster.RunToEnd(parent)).Error?.Code, Effects.Length));
    }

    [Theory]
    [InlineData(WorkflowPhase.Cancelled)]
    [InlineData(WorkflowPhase.Terminated)]
    public async Task CancelOrTerminate_TheStartIsRepeated_RunsOnlyARestart(WorkflowPhase phase)
    {
        await HoldMessagesAsync();
        await SendAsync(instance => instance.StartAsync("now"));
        await (phase == WorkflowPhase.Cancelled ? Case.CancelAsync() : Case.TerminateAsync());

        await Case.StartAsync("now");
        await ReleaseAsync();
        await Case.StartAsync("now");

        Assert.Equal((phase, 0), ((await Case.GetStatusAsync()).Phase, Effects.Length));
        Assert.True(IsLogged("Start ignored", "WorkflowRestart"));
        await Case.StartAsync("now", Restart);
        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Case)).Phase);
    }

    [Fact]
    public async Task Cancel_OfAParentWhileItsChildsStartWaits_RunsNoStep()
    {
        await HoldMessagesAsync();
        var parent = Cluster.Get<ICase>("parent");
        await parent.StartAsync("parent");

        await parent.CancelAsync();

        await ReleaseAsync();
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Cluster.RunToEnd(parent)).Phase, Effects.Length));
    }

    [Fact]
    public async Task Cancel_OfAParentWhileItsChildsStartIsRetrying_RunsNoStep()
    {
        await HoldMessagesAsync();
        _failsStart = true;
        _release.SetResult();
        var parent = Cluster.Get<ICase>("parent");
        await parent.StartAsync("parent");
        await Cluster.Settle();

        await parent.CancelAsync();

        await Cluster.Settle();
        _failsStart = false;
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Cluster.RunToEnd(parent)).Phase, Effects.Length));
        Assert.Equal(WorkflowPhase.Cancelled, (await Case.GetStatusAsync()).Phase);
        Assert.Null(ReadStored().Stopped);
    }

    [Fact]
    public async Task Cancel_OfAParentWhoseChildIsDeletedWhileItsStartIsRetrying_RunsNoStep()
    {
        await HoldMessagesAsync();
        _failsStart = true;
        _release.SetResult();
        await Case.StartAsync("quick");
        var parent = Cluster.Get<ICase>("parent");
        await parent.StartAsync("parent");
        await parent.CancelAsync();
        await Cluster.Settle();

        await Case.DeleteAsync();

        _failsStart = false;
        Assert.Equal((WorkflowPhase.Cancelled, 0), ((await Cluster.RunToEnd(parent)).Phase, Effects.Length));
    }

    [Fact]
    public async Task Cancel_WithMoreStartsThanTheLimit_IsRefused()
    {
        await HoldMessagesAsync();
        await Cluster.SendAsync(messages =>
        {
            for (var count = 0; count <= StoppedStarts.MaxMessages; count++)
            {
                messages.To<ICase>(Key).Send(job => job.StartAsync("quick"));
            }
        });

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Case.CancelAsync());

        Assert.Equal(("too-many-starts", WorkflowPhase.NotStarted), (refusal.Code, (await Case.GetStatusAsync()).Phase));
    }

    [Theory]
    [InlineData(1, "paid twice")]
    [InlineData(61, "timed out")]
    public async Task Signals_DeliveredAfterTheDeadline_WinIfTheyWereSentBeforeIt(int sentAfterSeconds, string result)
    {
        await HoldMessagesAsync();
        await Case.StartAsync("payments");
        Clock.Advance(TimeSpan.FromSeconds(sentAfterSeconds));
        await SendAsync(job => job.Pay(new(1)));
        Clock.Advance(TimeSpan.FromSeconds(1));
        await SendAsync(job => job.Pay(new(2)));

        Clock.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(result, (await ReleaseAsync()).Result);
    }

    [Fact]
    public async Task Cancel_WhileOnlyASignalWaits_IsRefused()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.Pay(new(1)));

        await AssertRefusedAsync("not-started", () => Case.CancelAsync());
    }

    [Fact]
    public async Task Signal_WhileTheStartWaits_IsRefusedWithThatCause()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("input"));

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Case.Pay(new(1)));

        Assert.Contains("may still be waiting", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>A node does not stop while its message is held, so a failed assertion would otherwise hang the run.</summary>
    public override async Task DisposeAsync()
    {
        _release.TrySetResult();
        await Cluster.Settle();
        await base.DisposeAsync();
    }

    private ValueTask SendAsync(Func<ICase, ValueTask> call, string key = Key) =>
        Cluster.SendAsync(messages => messages.To<ICase>(key).Send(call));

    /// <summary>Starts a cluster in which a message of another key occupies the workflow's only slot for background work.</summary>
    private async Task HoldMessagesAsync()
    {
        ConfigureMore = mesh => mesh.AddFilter<HoldMessage>();
        AddServices = services => services.AddSingleton(new Gate(_isHeld, _release.Task, () => _refusesStart, () => _failsStart));
        await StartClusterAsync(DelayedJobAsync, hocon: "mesh.services.case.background-limit = 1");
        await SendAsync(job => job.StartAsync("quick"), "busy");
        await _isHeld.Task.WaitAsync(Timeout);
    }

    private async Task<WorkflowStatus<string>> ReleaseAsync()
    {
        _release.SetResult();
        await Cluster.Settle();
        return await Cluster.RunToEnd(Case);
    }

    private async Task<string> DelayedJobAsync(Run run)
    {
        switch (run.Input)
        {
            case "quick":
                break;
            case "parent":
                return await run.Context.To<ICase>(Key).RunAsync("child", "now", run.Token);
            case "payments":
                var first = run.Context.ReceiveAsync<Payment>("first", TimeSpan.FromMinutes(1), run.Token);
                var second = run.Context.ReceiveAsync<Payment>("second", TimeSpan.FromMinutes(1), run.Token);
                return await Task.WhenAll(first, second) is [not null, not null] ? "paid twice" : "timed out";
            case "now":
                await Step(run.Context, "work");
                break;
            default:
                await run.Context.SleepAsync("delay", Day, run.Token);
                await Step(run.Context, "work");
                break;
        }

        return run.Input;
    }

    private sealed record Gate(TaskCompletionSource IsHeld, Task Release, Func<bool> RefusesStart, Func<bool> FailsStart);

    private sealed class HoldMessage(Gate gate) : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            if (call.Key == "busy")
            {
                gate.IsHeld.TrySetResult();
                await gate.Release;
            }

            if (call is { Key: Key, Kind: MeshCallKind.Message, Method: "start" } && gate.RefusesStart())
            {
                throw MeshException.Forbidden("The start is not allowed.");
            }

            if (call is { Key: Key, Kind: MeshCallKind.Message, Method: "start" } && gate.FailsStart())
            {
                throw new IOException("A dependency is down.");
            }

            await next(call);
        }
    }
}
