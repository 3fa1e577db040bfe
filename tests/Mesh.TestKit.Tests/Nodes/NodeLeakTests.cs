using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class NodeLeakTests
{
    [Fact]
    public async Task RunningNodes_TestCluster_ListsNodesUntilKilledOrStopped()
    {
        await using (var cluster = await MeshTestCluster.StartAsync(3, new FakeTimeProvider(), _ => { }))
        {
            Assert.Equal(["client", "node1", "node2", "node3"], GetOwnNodes());

            await cluster.KillNode("node3");

            Assert.Equal(["client", "node1", "node2"], GetOwnNodes());
        }

        Assert.Empty(GetOwnNodes());
    }

    private static IEnumerable<string> GetOwnNodes() => RunningNodes.GetAll()
        .Where(node => node.StartedBy.EndsWith(nameof(RunningNodes_TestCluster_ListsNodesUntilKilledOrStopped), StringComparison.Ordinal))
        .Select(node => node.Name)
        .Order();
}
