using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Hosting;
using Mesh.Inspection;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

public sealed class TriggerTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Fact]
    public async Task Schedule_InATestClusterByDefault_RunsOnlyWhenTriggered()
    {
        await StartAsync(Sweep(Hourly), runSchedules: false);
        await AdvanceAsync(1);

        await Cluster.TriggerAsync("sweep");
        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);
        await Cluster.ResetAsync();
        await Cluster.TriggerAsync("sweep", Clock.GetUtcNow().AddHours(-2));
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["hall 01T01:30", "hall 01T00:30"], Runs);
        Assert.Null((await GetScheduleAsync()).NextDueTime);
    }

    [Fact]
    public async Task Schedule_InTheNodeOfAFactory_HasNoNextOccurrenceAndCanBeTriggered()
    {
        var (builder, mesh, journal) = (Host.CreateEmptyApplicationBuilder(new()), new MeshBuilder(), new Journal());
        Sweep("* * * * * *")(mesh.Set("mesh.state.store", "auto")); // the default, which a factory loads with the reference settings
        ProgramUnderTest.AddMesh(builder.Services.AddSingleton(journal), new(mesh.Settings), mesh, new("tests", "/tests", IsTest: true));
        using var host = builder.Build();
        await host.StartAsync();
        var background = host.Services.GetRequiredService<IMeshBackground>();

        await background.TriggerAsync("sweep", DateTimeOffset.UnixEpoch);
        await Eventually.Async(() => !journal.Runs.IsEmpty, () => "the job has not run", Timeout);

        Assert.Null(Assert.Single(await background.ListSchedulesAsync()).NextDueTime);
        Assert.Equal(["hall 01T00:00"], journal.Runs);
        await host.StopAsync();
    }

    [Fact]
    public async Task Trigger_TwiceAtTheSameTime_StartsTwoRuns()
    {
        await StartAsync(Audit(options => options.AllowOverlap = true), runSchedules: false);

        var keys = await Task.WhenAll(Cluster.TriggerAsync("audit"), Cluster.TriggerAsync("audit"));
        await Cluster.WaitUntilIdleAsync();

        Assert.All(keys, key => Assert.StartsWith("audit/2030-01-01T00:30:00Z/manual-", key, StringComparison.Ordinal));
        Assert.Equal(["books 01T00:30", "books 01T00:30"], Runs);
    }

    [Fact]
    public async Task Trigger_FromTheSendOfTheLastRunUntilItsEnd_IsRejected()
    {
        await StartAsync(Audit());

        await Cluster.TriggerAsync("audit");
        for (var attempt = 0; attempt < 20; attempt++) // the instance starts during these attempts
        {
            var exception = await Assert.ThrowsAsync<MeshException>(() => Cluster.TriggerAsync("audit"));
            Assert.Equal(("still-running", Outcome.Rejected), (exception.Code, exception.Outcome));
        }

        await Cluster.WaitUntilIdleAsync();
        await AdvanceAsync(1);

        Assert.Equal(["books 01T00:30"], Runs);
        Assert.Equal(1, (await GetScheduleAsync()).SkipCount);
    }

    [Fact]
    public async Task Commands_OfAnOperator_PauseTriggerAndList()
    {
        await StartAsync(Sweep(Hourly));

        await RunCommandAsync("pause", "schedule=sweep", "reason=audit");
        var key = (await RunCommandAsync("trigger", "schedule=sweep", "at=2030-01-01T01:00+01:00"))["key"]!.ToString();
        await Cluster.WaitUntilIdleAsync();
        var listed = (await RunCommandAsync("schedules"))["schedules"]![0]!;

        Assert.Equal(["hall 01T00:00"], Runs);
        Assert.Equal(
            $"chores.sweep 0 * * * * 2030-01-01T01:00:00.000Z {key} true",
            $"{listed["service"]}.{listed["method"]} {listed["expression"]} {listed["nextDueTime"]} {listed["lastRunKey"]} {listed["paused"]}");
        Assert.Equal("succeeded", listed["recentRuns"]![0]!["outcome"]!.ToString());
        Assert.Equal("sweep", (await RunCommandAsync("list"))["pauses"]![0]!["schedule"]!.ToString());
        Assert.True((bool)(await RunCommandAsync("resume", "schedule=sweep"))["changed"]!);
        Assert.Equal(PbmRole.Operator, ScheduleCommands.Trigger.Role);

        string[][] wrong =
        [
            ["trigger", "schedule=nobody"], ["trigger", "schedule=sweep", "at=2030-01-01T00:00"], ["trigger", "schedule=sweep", "at=2031-01-01T00:00Z"],
            ["pause", "schedule=nobody"], ["pause", "schedule=sweep", "service=chores"], ["pause", "service=mesh-schedules"],
        ];
        foreach (var line in wrong)
        {
            await Assert.ThrowsAsync<CommandFailedException>(() => RunCommandAsync(line[0], line[1..]));
        }
    }

    [Fact]
    public async Task SystemMethod_FromAnHttpCaller_IsUnknown()
    {
        await StartAsync(Sweep(Hourly));

        var result = await Cluster.Client.SendAsync(
            "mesh-schedules", "sweep", TypedCall.ToPayload("$wake", []), new() { IsExternal = true }, default);

        Assert.Equal(Reason.UnknownMethod, result.Reason);
    }

    private async Task<JsonNode> RunCommandAsync(string name, params string[] arguments)
    {
        var command = BackgroundPalette.Create().Commands.Single(command => command.Name == name);
        ArgumentValue[] given = [.. arguments.Select(argument => argument.Split('=')).Select(parts => new ArgumentValue(parts[0], parts[1]))];
        var bound = CommandArguments.Bind(command.Describe(), given, out _)!;
        return (await command.Handler(new(bound, Cluster.Nodes[0].Services, default) { Client = "anna" }).SingleAsync()).Document!;
    }
}
