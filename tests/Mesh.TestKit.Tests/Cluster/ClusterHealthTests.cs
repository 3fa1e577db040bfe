using Akka.Cluster;
using Mesh.Routing;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class ClusterHealthTests
{
    [Fact]
    public async Task DescribePending_NodeSeesItsMembersButHasNoRoutesYet_WaitsForThatNode()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => mesh.AddService<IShelf, ShelfService>());
        var node = cluster.Nodes[0];
        var routes = node.Runtime.Router.Routes;

        node.Runtime.Router.Routes = RouteTable.Empty;
        var pending = ClusterHealth.DescribePending(node, ["client", "node1"]);
        node.Runtime.Router.Routes = routes;

        Assert.Equal("node1 has no routes to the current members yet.", pending);
    }

    [Fact]
    public async Task DescribePending_RoutesStillHaveADownedMember_WaitsForThatNode()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => mesh.AddService<IShelf, ShelfService>());
        await cluster.Settle();
        var node = cluster.Nodes[0];
        var routes = node.Runtime.Router.Routes;
        var downed = routes.View!.Members[^1] with { Status = MemberStatus.Down };

        node.Runtime.Router.Routes = routes with { View = routes.View with { Members = routes.View.Members.Add(downed) } };
        var pending = ClusterHealth.DescribePending(node, ["client", "node1"]);
        node.Runtime.Router.Routes = routes;

        Assert.Equal("node1 has no routes to the current members yet.", pending);
    }
}
