using Akka.Configuration;
using Mesh.Node.Cli;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Access;

/// <summary>What the ports between nodes need before they may listen beyond loopback. No test opens a port.</summary>
public sealed class NodePortTests
{
    [Theory]
    [InlineData("mesh.node.bind-hostname = 0.0.0.0")]
    [InlineData("mesh.node.bind-hostname = \"::\"")]
    [InlineData("mesh.node { hostname = 192.0.2.1, seeds = [\"192.0.2.1:4053\"] }")]
    [InlineData("mesh.node { hostname = 192.0.2.1, seeds = [\"192.0.2.1:4053\"] }\nmesh.cluster.postgres = \"Host=127.0.0.1\"")]
    public async Task SeedMode_BeyondLoopbackWithoutTls_IsRefused(string hocon)
    {
        var (code, error) = await CheckAsync(hocon);
        var refusal = Assert.Throws<MeshConfigurationException>(() => new ServiceCollection().AddMesh(ConfigurationFactory.ParseString(hocon)));

        Assert.Equal(78, code);
        Assert.All([error, refusal.Message], text => Mentions.All(
            text, "could join the cluster", "MESH_TLS_DIRECTORY", "MESH_CLUSTER_POSTGRES", "mesh.tls.allow-unauthenticated-peers = on"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mesh.node.hostname = localhost")]
    [InlineData("mesh.node { hostname = 192.0.2.1, bind-hostname = 127.0.0.1 }")] // behind a sidecar
    [InlineData("mesh.node.hostname = 192.0.2.1\nmesh.cluster.postgres = \"Host=127.0.0.1\"")]
    [InlineData("mesh.node.hostname = 192.0.2.1\nmesh.tls.allow-unauthenticated-peers = on")]
    public async Task CheckConfig_LoopbackOrReplicaOrAllowedByName_Passes(string hocon)
    {
        var (code, error) = await CheckAsync(hocon);

        Assert.True(code == 0, error);
    }

    [Fact]
    public async Task CheckConfig_BeyondLoopbackWithCertificates_Passes()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-ports");
        try
        {
            Assert.Equal(0, (await ClientRun.Of($"certs init -d {directory}")).ExitCode);
            Assert.Equal(0, (await ClientRun.Of($"certs node node1 -d {directory}")).ExitCode);

            var (code, error) = await CheckAsync(
                $"mesh.node {{ name = node1, hostname = 192.0.2.1 }}\nmesh.tls.directory = \"{directory.FullName.EscapeForHocon()}\"");

            Assert.True(code == 0, error);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static async Task<(int Code, string Error)> CheckAsync(string hocon)
    {
        using var file = new TemporaryFile(hocon);
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await NodeCommand.RunAsync(
            ["--check-config", "--config", file.Path], new CommandEnvironment(output, error, TestDeployment.Variables([])));
        return (code, error.ToString());
    }
}
