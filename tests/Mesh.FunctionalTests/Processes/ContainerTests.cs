using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary><c>Mesh.Node</c> in a container, without a configured store.</summary>
public sealed class ContainerTests
{
    [Theory]
    [InlineData("", "3", ExitCode.Stopped, "The configuration is valid")]
    [InlineData("Development", "1", ExitCode.Stopped, "The configuration is valid")]
    [InlineData("", "1", ExitCode.BadConfiguration, "No store is configured")]
    public async Task CheckConfig_NoStore_PassesOnlyInDevelopmentOrWithSeveralNodes(string environment, string nodes, int exitCode, string text)
    {
        await using var node = NodeProcess.StartInContainer(environment, NodePorts.Free(), "--nodes", nodes, "--check-config");

        await node.SaysAsync(text);

        Assert.Equal(exitCode, await node.EndedAsync(Patience));
    }
}
