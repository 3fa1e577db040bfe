using Mesh.Administration;
using Mesh.Node.Startup;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Node;

/// <summary>The output of several nodes in a terminal.</summary>
public sealed class TerminalLogTests
{
    private const string Sessions = "mesh.services.sessions.type = \"Mesh.Node.Services.Sessions, Mesh.Node\"\n";

    [Theory]
    [InlineData(3, "", null, true)]
    [InlineData(3, "", "", true)]
    [InlineData(1, "", null, false)]
    [InlineData(3, "", "info", false)]
    [InlineData(3, "mesh.log.level = info", null, false)]
    [InlineData(3, "akka.loglevel = INFO", null, false)]
    [InlineData(3, "mesh.log.format = json", null, false)]
    public void ForTerminal_NodesAndSettings_FiltersOnlySeveralNodesWithoutAChoice(int nodes, string hocon, string? variable, bool isFiltered) =>
        Assert.All(
            NodePlans.ForTerminal(TestPlans.Of(nodes, hocon, ("MESH_LOG_LEVEL", variable))),
            plan => Assert.Equal(isFiltered, plan.Terminal is not null));

    [Theory]
    [InlineData(LogLevel.Information, "Mesh", 1200, true)]
    [InlineData(LogLevel.Information, "Mesh", 1210, false)]
    [InlineData(LogLevel.Information, "Shop.Orders", 1200, false)]
    [InlineData(LogLevel.Information, Audit.Category, 2000, true)]
    [InlineData(LogLevel.Warning, "Shop.Orders", 0, true)]
    public void ShouldShow_Event_ShowsWarningsAuditAndMembership(LogLevel level, string category, int id, bool isShown) =>
        Assert.Equal(isShown, new TerminalLog().ShouldShow("node1", level, category, id, "text"));

    [Fact]
    public void ShouldShow_TwoNodesReportAChangeTwice_ShowsEachChangeOnce()
    {
        var terminal = new TerminalLog();
        string[] reporters = ["node1", "node2", "node2", "node1"];

        var shown = reporters.Select(node => terminal.ShouldShow(node, LogLevel.Information, "Mesh", 1200, "node3 is Up"));

        Assert.Equal([true, false, true, false], shown);
    }

    [Fact]
    public void Write_LevelIsSetAtRunTime_PrintsInformation()
    {
        var plan = NodePlans.ForTerminal(TestPlans.Of(3, ""))[0];
        var levels = new LogLevels();
        var formatter = new NodeLogFormatter(plan, TimeProvider.System, levels);
        Assert.Empty(Print(formatter));

        levels.Set("Mesh", new LogLevelChange(LogLevel.Debug, DateTimeOffset.MaxValue));
        Assert.NotEmpty(Print(formatter));

        levels.Set("Mesh", null);
        Assert.Empty(Print(formatter));

        plan.Terminal!.ShowAll();
        Assert.NotEmpty(Print(formatter));
    }

    [Theory]
    [InlineData(Sessions, true, true)]
    [InlineData(Sessions, false, false)]
    [InlineData("", true, false)]
    [InlineData(Sessions + "petabridge.cmd.port = 0", true, false)]
    public void Ready_Deployment_SuggestsOnlyCommandsThatWork(string hocon, bool isTerminal, bool isSuggested)
    {
        var plans = TestPlans.Of(3, hocon);

        var lines = StartupGreeting.Ready((isTerminal ? NodePlans.ForTerminal(plans) : plans)[0]).ToArray();

        Assert.Equal(isSuggested, lines.Any(line => line.EndsWith("/v1/services/sessions/anna", StringComparison.Ordinal)));
        Assert.Equal(isSuggested, lines.Any(line => line.EndsWith(" mesh explain sessions anna", StringComparison.Ordinal)));
    }

    [Fact]
    public void GetPbmCommand_OutsideAClone_NamesTheInstalledTool() => Assert.Equal("pbm", StartupGreeting.GetPbmCommand(Path.GetTempPath()));

    private static string Print(NodeLogFormatter formatter)
    {
        using var output = new StringWriter();
        formatter.Write(new LogEntry<string>(LogLevel.Information, "Mesh.Node", 1001, "text", null, (text, _) => text), null, output);
        return output.ToString();
    }
}
