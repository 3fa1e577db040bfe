using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>Nodes whose configurations write the same hosts differently.</summary>
public sealed class HostNameTests
{
    [Fact]
    public async Task LetterCaseKeepsNoNodesApart()
    {
        NodePorts[] ports = [NodePorts.Free(), NodePorts.Free()];
        using var one = Settings("localhost", $"localhost:{ports[0].Control}", $"LocalHost:{ports[1].Control}");
        using var two = Settings("LOCALHOST", $"LOCALHOST:{ports[0].Control}", $"localhost:{ports[1].Control}");
        await using var node1 = NodeProcess.Start("node1", ports[0], ports, "--config", one.Path);
        await using var node2 = NodeProcess.Start("node2", ports[1], ports, "--config", two.Path);
        using var http = new HttpClient();

        await Eventually.Async(
            async () => await node1.IsReadyAsync(http) && await node2.IsReadyAsync(http) && (await node1.MembersAsync(http)).Up.Length == 2,
            () => node1.Output + node2.Output,
            Patience);
    }

    /// <summary>Binds both keys to variables that are not set, because the environment would win.</summary>
    private static TemporaryFile Settings(string hostname, params string[] seeds) => new(
        $$"""
        mesh.node {
          hostname = {{hostname}}
          hostname = ${?MESH_TEST_UNSET}
          seeds = ["{{string.Join("\", \"", seeds)}}"]
          seeds = ${?MESH_TEST_UNSET}
        }
        """);
}
