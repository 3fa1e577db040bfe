using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>A restart reports the failure of the run that it replaces.</summary>
public sealed class ReplacedFailureTests(ITestOutputHelper output) : CaseTest(output)
{
    private const string Warning = "Failed run replaced";

    [Theory]
    [InlineData("waiting signal", "locked")]
    [InlineData("waiting signal", "workflow-timed-out")]
    [InlineData("later signal", "locked")]
    [InlineData("later start", "locked")]
    [InlineData("start before the late reminder", "workflow-timed-out")]
    public async Task Restart_OfAFailedRun_IsLoggedAndShownInTheStatus(string restart, string code)
    {
        await StartClusterAsync(FailUnlessSoundAsync);
        await Case.StartAsync("broken", new() { Timeout = code == "locked" ? null : Day / 2 });
        if (restart == "start before the late reminder")
        {
            Clock.AdjustTime(Clock.GetUtcNow() + Day); // fires no timer
        }
        else if (restart != "waiting signal")
        {
            await Cluster.RunToEnd(Case);
        }

        await (restart.EndsWith("signal", StringComparison.Ordinal)
            ? Case.StartAndPay("sound", new(1))
            : Case.StartAsync("sound", new() { Restart = WorkflowRestart.IfUnsuccessful }));
        var status = await Cluster.RunToEnd(Case);

        Assert.Equal((WorkflowPhase.Completed, code, 1), (status.Phase, status.ReplacedFailure?.Error.Code, status.ReplacedFailure?.Count));
        await WaitUntilAsync(() => IsLogged(Warning, $"key '{Key}' of 'case'", code));
    }

    [Fact]
    public async Task Restarts_InQuickSuccession_ReportEachFailureUntilTheInstanceIsDeleted()
    {
        await StartClusterAsync(run => run.Input == "sound" ? Task.FromResult("done") : throw MeshException.Refused(run.Input, "No."));

        foreach (var input in new[] { "first", "second", "sound", "sound" })
        {
            await Case.StartAsync(input, new() { Restart = WorkflowRestart.IfEnded });
        }

        var failure = (await Case.GetStatusAsync()).ReplacedFailure;
        Assert.Equal(("second", 2), (failure?.Error.Code, failure?.Count));
        Assert.Equal(2, Log.Count(line => line.Contains(Warning, StringComparison.Ordinal)));
        await Case.DeleteAsync();
        await Case.StartAsync("sound");
        Assert.Null((await Case.GetStatusAsync()).ReplacedFailure);
    }

    [Fact]
    public async Task Restart_OfATerminatedRun_ReportsNoFailure()
    {
        await StartCaseAsync(FailUnlessSoundAsync);
        await Case.TerminateAsync();

        await Case.StartAndPay("sound", new(1));

        Assert.Null((await Case.GetStatusAsync()).ReplacedFailure);
        Assert.False(IsLogged(Warning));
    }

    private static async Task<string> FailUnlessSoundAsync(Run run)
    {
        if (run.Input == "sound")
        {
            return "done";
        }

        await run.Context.SleepAsync("work", Day);
        throw MeshException.Refused("locked", "The record is locked.");
    }
}
