using Mesh.Tests.Support;
using Xunit.Abstractions;
using static Mesh.BackgroundAction;
using static Mesh.BackgroundState;

namespace Mesh.Workflows.Tests;

/// <summary>The states, errors and actions of jobs. The input of a job says what the job does.</summary>
public sealed class InstanceStateTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    [Fact]
    public async Task Overview_AJobInEachState_CountsAndListsEach()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("sleep", "signal", "bad twice", "bad 1", "bug", "slow");
        await WaitForCountsAsync("job", "1 0 1 1 1 2");
        await StartJobsAsync("limited");
        await WaitForCountsAsync("job", "1 1 1 1 1 2");
        await WaitForCountsAsync("carrier", "0 1 1 0 0 0");

        string[][] keys = [["sleep"], ["limited"], ["slow"], ["signal"], ["bad twice"], ["bad 1", "bug"]];
        foreach (var state in Enum.GetValues<BackgroundState>())
        {
            Assert.Equal(keys[(int)state], (await ListAsync("job", state)).Where(IsInstance).Select(item => item.Key));
        }

        var running = Assert.Single((await Background.ListAsync(Select("carrier", Running) with { IsLimit = true })).Items);
        Assert.Equal(("node1", "send"), (running.Node, running.Method));
        AssertBegan(Clock.GetUtcNow(), running);
        Mentions.All(await ExplainAsync("limited"), "the limit 'carrier'", "pbm workflows limits carrier");
        Mentions.All(await ExplainAsync("slow"), "running on node1 since");
        Mentions.All(await ExplainAsync("bad twice"), "pbm background run-now job retrying --id 'workflow:bad twice'");
        Mentions.All(await ExplainAsync("signal"), "the signal");
        Mentions.All((await ListAsync("job", Failed))[1].Error!.Details, "System.FormatException", "Mesh.Workflows.Tests.InstanceStateTests.RunJobAsync");
    }

    [Fact]
    public async Task FailedJobs_WithInnerExceptions_KeepEachCauseForOperatorsOnly()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("bad 1", "bad 2", "bad 3");
        await Cluster.WaitUntilIdleAsync();

        var failed = await Cluster.GetFailedWorkAsync();

        Assert.Equal(["bad 1", "bad 2", "bad 3"], failed.Select(job => job.Key));
        Assert.All(failed, job => Mentions.All(job.Error!.Details, $"secret cause of {job.Key}", DeliverFrame));
        Assert.Equal(3, Assert.Single((await Background.GroupErrorsAsync(Select("job", Failed) with { Method = "send" })).Groups).Count);
        var job = Cluster.Get<IJob>("bad 1");
        Assert.DoesNotContain(
            "secret", $"{(await job.GetStatusAsync()).Error} {(await job.GetHistoryAsync())[^1].Error}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Retry_WhileTheWorkflowIsPaused_KeepsThePreviousErrorVisible()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("bad 1", "bad 2");
        await Cluster.WaitUntilIdleAsync();
        await Cluster.PauseAsync(PauseTarget.Workflow("job"));
        Office.IsBroken = false;

        Assert.Equal(1, (await Background.ChangeAsync(Retry, Select("job", Failed) with { ErrorText = "of bad 2" })).Changed);

        Assert.Equal("IOException: secret cause of bad 2", Assert.Single(await ListAsync("job", Queued)).Error?.Summary);
        await Cluster.ResumeAsync(PauseTarget.Workflow("job"));
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["bad 2"], Office.Delivered);
    }

    [Fact]
    public async Task RunNow_ScheduledAndRetryingJobs_RunsThemWithoutTheClock()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("sleep", "bad twice");
        await Cluster.WaitUntilIdleAsync();
        Office.IsBroken = false;

        Assert.Equal(1, (await Background.ChangeAsync(RunNow, Select("job", Scheduled))).Changed);
        Assert.Equal(1, (await Background.ChangeAsync(RunNow, Select("job", Retrying) with { Ids = ["workflow:bad twice"] })).Changed);

        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["bad twice", "sleep"], Office.Delivered.Order(StringComparer.Ordinal));
        Assert.Equal("0 0 0 0 0 0", await CountAsync("job"));
    }

    [Fact]
    public async Task Delete_QueuedAndFailedJobs_RemovesThemAndLeavesTheRunningJob()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("bad 1", "bug", "slow");
        await WaitForCountsAsync("job", "0 0 1 0 0 2");
        await StartJobsAsync([.. Enumerable.Range(0, 40).Select(number => $"limited {number}")]);
        await WaitForCountsAsync("job", "0 40 1 0 0 2");

        Assert.Equal(40, (await Background.ChangeAsync(Delete, Select("carrier", Queued) with { IsLimit = true })).Changed);
        Assert.Equal(2, (await Background.ChangeAsync(Delete, Select("job", Failed))).Changed);

        Office.Gate.SetResult();
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["slow"], Office.Delivered);
        Assert.Equal(["slow"], (await Operations.ListAsync("job", null, null, 100, null, default)).Items.Select(job => job.Key));
    }

    [Fact]
    public async Task Delete_JobHasMovedOnSinceItWasFound_LeavesTheJob()
    {
        await StartClusterAsync(RunJobAsync);
        await StartJobsAsync("sleep");
        await Cluster.WaitUntilIdleAsync();
        var found = Assert.Single(await ListAsync("job", Scheduled));
        await Cluster.RunToEnd(Cluster.Get<IJob>("sleep"));

        Assert.False(await ((WorkflowOperations)Operations).DiscardAsync(found, default));

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.Get<IJob>("sleep").GetStatusAsync()).Phase);
    }

    [Fact]
    public void WaitPlace_TimedOutOrCalling_HasAStateOutsideTheRangesOfRelease16()
    {
        var now = Clock.GetUtcNow();
        var calling =
            new Instance { Phase = WorkflowPhase.Running, Open = [new("child", WorkflowOperationKind.Child, now) { Attempt = "1" }] };
        var timedOut = calling.End(WorkflowPhase.Terminated, now, result: null, new(StoredError.TimedOutCode, ""));

        Assert.Equal((WaitPlace.Calling, Waiting), (WaitPlace.Find(calling), InstanceStates.Find(calling)));
        Assert.Equal((WaitPlace.TimedOut, Failed), (WaitPlace.Find(timedOut), InstanceStates.Find(timedOut)));
    }

    private static bool IsInstance(BackgroundItem item) => item.Kind == BackgroundItemKind.Workflow;

    private Task<string> ExplainAsync(string key) => RunAsync("explain", ("service", "job"), ("key", key));

    private async Task StartJobsAsync(params string[] inputs)
    {
        foreach (var input in inputs)
        {
            await Cluster.Get<IJob>(input).StartAsync(input);
        }
    }

    private async Task<string> RunJobAsync(Run run)
    {
        var (context, input) = (run.Context, run.Input);
        await (input switch
        {
            "sleep" => context.SleepAsync("until tomorrow", Day, run.Token),
            "signal" => context.ReceiveAsync<Payment>("payment", run.Token),
            "bug" => throw new FormatException("a bug"),
            _ => Task.CompletedTask,
        });
        var options = new StepOptions
        {
            MaxAttempts = input == "bad twice" ? 2 : 1,
            Limit = input == "slow" || input.StartsWith("limited", StringComparison.Ordinal) ? "carrier" : null,
        };
        await context.StepAsync("send", _ => Office.DeliverAsync(input), options, run.Token);
        return input;
    }
}
