using Mesh.Tests.Support;


namespace Mesh.FunctionalTests.Nodes;

/// <summary>A node that is embedded in another program has its log and its uptime for pbm, too.</summary>
public sealed class NodeLogAndUptimeTests
{
    [Fact]
    public async Task AnEmbeddedNodeRemembersItsLogAndKnowsSinceWhenItIsUp()
    {
        var port = Ports.Free();
        await using var cluster = await TestCluster.StartAsync(1, _ => { }, $"petabridge.cmd.port = {port}");

        var log = await ClientRun.Of($"127.0.0.1:{port} log peek -s mesh -g forms");
        Assert.Equal((0, ""), (log.ExitCode, log.Error));
        Assert.Contains(" info  node1 Mesh[1101]: Forms cluster ", log.Output, StringComparison.Ordinal);

        await Eventually.Async(
            async () => (await ClientRun.Of($"127.0.0.1:{port} uptime")).Output.Contains("Member   up ", StringComparison.Ordinal),
            () => "the member is not up",
            TimeSpan.FromMinutes(1));
    }
}
