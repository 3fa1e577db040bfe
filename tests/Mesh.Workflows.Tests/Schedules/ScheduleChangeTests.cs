using Mesh.Administration;
using Mesh.Background;
using Mesh.Inspection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

/// <summary>The application changes the times of a schedule. The clock begins at 00:30 UTC.</summary>
public sealed class ScheduleChangeTests(ITestOutputHelper output) : ScheduleTest(output)
{
    private const string Quarter = "45 * * * *";

    [Fact]
    public async Task Change_ThenReset_RunsAtTheTimesInForceAndShowsTheDeclaredTimes()
    {
        await StartAsync(Sweep(Hourly), nodes: 2);

        await Cluster.Background.ChangeScheduleAsync("sweep", "45 1 * * *", "europe/berlin");
        var changed = await GetScheduleAsync();
        var command = ScheduleCommands.List;
        var listed = await command.Handler(new(CommandArguments.Bind(command.Describe(), [], out _)!, Cluster.Nodes[0].Services, default)).SingleAsync();
        await AdvanceAsync(0.25, times: 4);
        await Cluster.Background.ResetScheduleAsync("sweep");
        await Cluster.Background.ResetScheduleAsync("sweep");
        await AdvanceAsync(0.5);

        Assert.Equal(("45 1 * * *", "Europe/Berlin", Hourly, "UTC"), GetTimes(changed));
        Assert.Equal(Hourly, listed.Document!["schedules"]![0]!["declaredExpression"]!.ToString());
        Assert.Equal((Hourly, "UTC", null, null), GetTimes(await GetScheduleAsync()));
        Assert.Equal(["hall 01T00:45", "hall 01T02:00"], Runs);
        Assert.Equal(2, FindLines("Schedule changed").Length);
    }

    [Fact]
    public async Task Change_ThenDeployments_StaysInForceUntilItIsReset()
    {
        await StartAsync(Sweep(Hourly, "old"));
        await Cluster.Background.ChangeScheduleAsync("sweep", Quarter, "UTC");

        await RestartAsync(Sweep(Hourly, "old"));
        await AdvanceAsync(0.25);
        Assert.Empty(FindLines("Declared times not used"));
        await RestartAsync(Sweep("15 * * * *", "new"));
        await AdvanceAsync(0.5, times: 2);

        Assert.Equal((Quarter, "UTC", "15 * * * *", "UTC"), GetTimes(await GetScheduleAsync()));
        Assert.Single(FindLines("Declared times not used"));
        await Cluster.Background.ResetScheduleAsync("sweep");
        await AdvanceAsync(0.5);
        Assert.Equal(["old 01T00:45", "new 01T01:45", "new 01T02:15"], Runs);
    }

    [Theory]
    [InlineData("sweep", "61 * * * *", "UTC", "bad-arguments")]
    [InlineData("sweep", "", "UTC", "bad-arguments")]
    [InlineData("sweep", "0 0 30 2 *", "UTC", "bad-arguments")]
    [InlineData("sweep", "0 0 9 ? * 2", "UTC", "bad-arguments")]
    [InlineData("sweep", Quarter, "Mars/Olympus", "bad-arguments")]
    [InlineData("sweep", Quarter, "", "bad-arguments")]
    [InlineData("nobody", Quarter, "UTC", "unknown-name")]
    public async Task Change_InvalidInput_IsRejectedAndChangesNothing(string name, string expression, string zone, string code)
    {
        await StartAsync(Sweep(Hourly));
        await Cluster.Background.ChangeScheduleAsync("sweep", "50 * * * *", "UTC");

        var exception = await Assert.ThrowsAsync<MeshException>(() => Cluster.Background.ChangeScheduleAsync(name, expression, zone));
        await AdvanceAsync(0.5);

        Assert.Equal((code, Outcome.Rejected), (exception.Code, exception.Outcome));
        Assert.Equal(["hall 01T00:50"], Runs);
    }

    [Fact]
    public async Task Change_OfATenantsSchedule_KeepsTheTenant()
    {
        await StartAsync(mesh => AddChores(mesh).AddSchedule<IChores>(
            "sweep", Hourly, "UTC", chores => chores.Sweep("hall", CancellationToken.None), options => options.WithContext(new Branch("north"))));

        await Cluster.Background.ChangeScheduleAsync("sweep", Quarter, "UTC");
        await AdvanceAsync(0.25);

        Assert.Equal(["north/hall 01T00:45"], Runs);
    }

    [Fact]
    public async Task Change_InATestClusterByDefault_StartsNoRunAndEndsWithTheReset()
    {
        await StartAsync(Sweep(Hourly), runSchedules: false);

        await Cluster.Background.ChangeScheduleAsync("sweep", Quarter, "UTC");
        await AdvanceAsync(1);
        Assert.Equal(Quarter, (await GetScheduleAsync()).Expression);
        await Cluster.ResetAsync();
        await Cluster.Background.ResetScheduleAsync("sweep"); // nothing is stored

        Assert.Equal((Hourly, "UTC", null, null), GetTimes(await GetScheduleAsync()));
        Assert.Empty(Runs);
    }

    [Fact]
    public void Declare_AfterRelease18HasReplacedTheDefinition_AppliesTheChangeAgain()
    {
        var (now, times) = (Clock.GetUtcNow(), new ScheduleTimes(Quarter, "UTC"));
        var first = new ScheduleDefinition { Cron = Hourly, TimeZone = "UTC" }.WithHash();
        var second = (first with { Cron = "15 * * * *" }).WithHash();
        var replaced = ScheduleRules.Define(new(), first, times, now) with { Definition = second, NextDueTime = now.AddMinutes(45) };

        var after = ScheduleRules.Declare(replaced, first, hash => true, now);

        Assert.Null(replaced.FindDeclaredTimes());
        Assert.Equal((second.With(times), second, now.AddMinutes(15)), (after.Definition, after.GetDeclared(), after.NextDueTime));
    }

    [Fact]
    public void Reset_ChangedTimeZoneIsUnknownOnThisMachine_RestoresTheDeclaredTimes()
    {
        var (now, times) = (Clock.GetUtcNow(), new ScheduleTimes(Quarter, "Mars/Olympus"));
        var declared = new ScheduleDefinition { Cron = Hourly, TimeZone = "UTC" }.WithHash();
        var state = new ScheduleState { Definition = declared.With(times), Change = new(times, declared.GetTimes()), NextDueTime = now };

        var after = ScheduleRules.Define(state, state.GetDeclared()!, times: null, now);

        Assert.Equal((declared, null, now.AddMinutes(30)), (after.Definition, after.Change, after.NextDueTime));
    }

    private static (string, string, string?, string?) GetTimes(BackgroundSchedule schedule) =>
        (schedule.Expression, schedule.TimeZone, schedule.DeclaredExpression, schedule.DeclaredTimeZone);
}
