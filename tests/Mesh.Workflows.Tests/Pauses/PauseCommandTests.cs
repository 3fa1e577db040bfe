using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Keys;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class PauseCommandTests(ITestOutputHelper output) : PauseTest(output)
{
    [Fact]
    public void Commands_OfThePalette_NeedAnOperatorAndAreThereforeAudited() => Assert.All(
        new[] { PauseCommands.Pause, PauseCommands.Resume, PauseCommands.Limit, PauseListCommand.Definition },
        command => Assert.Equal(PbmRole.Operator, command.Role));

    [Fact]
    public async Task List_AfterPausesAndAChange_ShowsWhatWhoWhyAndUntilWhen()
    {
        await StartClusterAsync(ShipAsync);

        var paused = await RunCommandAsync("pause", "service=case", "for=30m", "reason=provider\nis down");
        await RunCommandAsync("pause", "limit=carrier", "partition=acme");
        await RunCommandAsync("limit", "limit=carrier", "concurrency=2");
        await RunCommandAsync("limit", "limit=carrier", "rate=100/1m");
        await StartCasesAsync("a1", "a2");
        var list = await RunCommandAsync("list");

        Assert.Equal("""["node1"]""", paused["confirmed"]!.ToJsonString());
        Assert.Equal(
            ["case  anna provider is down 2030-01-01T00:30:00.000Z 2", "carrier acme anna   "],
            list["pauses"]!.AsArray().Select(pause =>
                $"{pause!["service"]}{pause["limit"]} {pause["partition"]} {pause["by"]} {pause["reason"]} {pause["until"]} {pause["waiting"]}"));
        var limit = Assert.Single(list["limits"]!.AsArray())!;
        Assert.Equal("2 100 60", $"{limit["concurrency"]} {limit["rateCount"]} {limit["ratePeriodSeconds"]}");

        Assert.Single((await RunCommandAsync("resume", "limit=carrier"))["warnings"]!.AsArray());
        await RunCommandAsync("resume", "limit=carrier", "partition=acme");
        await RunCommandAsync("resume", "service=case");
        await RunCommandAsync("limit", "limit=carrier", $"reset={ArgumentDefinition.Given}");
        Assert.Equal("""{"pauses":[],"limits":[]}""", (await RunCommandAsync("list")).ToJsonString());
        Assert.True(IsLogged("anna has resumed 'case'"));
    }

    [Fact]
    public async Task Commands_WithWrongArguments_FailAndStoreNothing()
    {
        await StartClusterAsync(ShipAsync);
        string[][] lines =
        [
            ["pause"], ["pause", "service=case", "limit=carrier"], ["pause", "service=case", "partition=a"], ["pause", "service=Case"],
            ["pause", "service=nobody"], ["pause", "service=case", "for=0s"], ["pause", "service=case", "for=30"], ["limit", "limit=carrier"],
            ["limit", "limit=carrier", "concurrency=0"], ["limit", "limit=carrier", "rate=5"], ["limit", "limit=carrier", "rate=5/1ms"],
            ["limit", "limit=nothing", "concurrency=1"], ["limit", "limit=carrier", "concurrency=1", $"reset={ArgumentDefinition.Given}"],
        ];

        foreach (var line in lines)
        {
            await Assert.ThrowsAsync<CommandFailedException>(() => RunCommandAsync(line[0], line[1..]));
        }

        Assert.Null(Cluster.Database.Tables.Read(PauseRow.Key));
    }

    private async Task<JsonNode> RunCommandAsync(string name, params string[] arguments)
    {
        var command = BackgroundPalette.Create().Commands.Single(command => command.Name == name);
        ArgumentValue[] given = [.. arguments.Select(argument => argument.Split('=')).Select(parts => new ArgumentValue(parts[0], parts[1]))];
        var bound = CommandArguments.Bind(command.Describe(), given, out _)!;
        return (await command.Handler(new(bound, Cluster.Nodes[0].Services, default) { Client = "anna" }).SingleAsync()).Document!;
    }
}
