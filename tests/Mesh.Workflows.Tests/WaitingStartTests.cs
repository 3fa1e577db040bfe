using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Calls that overtake a start that was sent as a message.</summary>
public sealed class WaitingStartTests(ITestOutputHelper output) : CaseTest(output)
{
    private readonly TaskCompletionSource _isHeld = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _refusesStart;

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
    public async Task CancelOrTerminate_TheWaitingStartFails_IsDroppedAndSparesALaterRun(bool cancels)
    {
        await HoldMessagesAsync();
        _refusesStart = true;
        await SendAsync(job => job.StartAsync("refused"));
        await (cancels ? Case.CancelAsync() : Case.TerminateAsync());

        _release.SetResult();
        await Cluster.Settle();
        Assert.True(IsLogged("Cancellation dropped", $"key '{Key}' of 'case'"));
        await Case.StartAsync("input");

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunToEnd(Case)).Phase);
    }

    [Fact]
    public async Task Cancel_ADirectStartOvertakesTheWaitingStart_SparesThatRun()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("input"));
        await Case.CancelAsync();

        await Case.StartAsync("input");

        Assert.Equal(WorkflowPhase.Completed, (await ReleaseAsync()).Phase);
        Assert.True(IsLogged("Cancellation dropped", $"key '{Key}' of 'case'"));
    }

    [Fact]
    public async Task Cancel_WhileOnlyASignalWaits_IsRefused()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.Pay(new(1)));

        await AssertRefusedAsync("not-started", () => Case.CancelAsync());

        _release.SetResult();
    }

    [Fact]
    public async Task Signal_WhileTheStartWaits_IsRefusedWithThatCause()
    {
        await HoldMessagesAsync();
        await SendAsync(job => job.StartAsync("input"));

        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Case.Pay(new(1)));

        Assert.Contains("may still be waiting", refusal.Message, StringComparison.Ordinal);
        _release.SetResult();
    }

    private ValueTask SendAsync(Func<ICase, ValueTask> call, string key = Key) =>
        Cluster.SendAsync(messages => messages.To<ICase>(key).Send(call));

    /// <summary>Starts a cluster in which a message of another key occupies the workflow's only slot for background work.</summary>
    private async Task HoldMessagesAsync()
    {
        ConfigureMore = mesh => mesh.AddFilter<HoldMessage>();
        AddServices = services => services.AddSingleton(new Gate(_isHeld, _release.Task, () => _refusesStart));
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
        if (run.Input != "quick")
        {
            await run.Context.SleepAsync("delay", Day, run.Token);
            await Step(run.Context, "work");
        }

        return "done";
    }

    private sealed record Gate(TaskCompletionSource IsHeld, Task Release, Func<bool> RefusesStart);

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

            await next(call);
        }
    }
}
