using Akka.Actor;
using Mesh.TestKit.Tests.Background;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

public sealed class MixedRolesTests(ITestOutputHelper output) : JobClusterTest(output)
{
    [Fact]
    public async Task CompactRoles_OnForOneOfTwoNodes_StoredCallsAndJobsReachBoth()
    {
        var created = 0;
        await StartReportsAsync(
            settings: reports => reports.BackgroundLimit = 1,
            configure: mesh => mesh.Set("mesh.cluster.compact-roles", created++ == 0 ? "on" : "off").AddService<IShelf, ShelfService>(),
            nodes: 2);
        Assert.DoesNotContain("service:shelf", GetAkkaRoles(Cluster.Nodes[0]));
        Assert.Contains("service:shelf", GetAkkaRoles(Cluster.Nodes[1]));

        foreach (var owner in Cluster.Nodes)
        {
            var key = FindKey<IShelf>(owner);
            foreach (var caller in Cluster.Nodes)
            {
                await caller.Services.GetRequiredService<IMesh>().Get<IShelf>(key).Take(1);
            }

            var running = Cluster.Nodes.Where(node => node.Runtime.Services.Keyed.Any(host => host.Activations.ContainsKey(key)));
            Assert.Same(owner, Assert.Single(running));
            Assert.Equal(2, await Cluster.Get<IShelf>(key).Taken());
        }

        // Each node has one slot, so two jobs can run at once only on different nodes.
        string[] ids = [.. Cluster.Nodes.Select(FindKey<IReports>)];
        await EnqueueWithIdAsync(ids[0], "hold");
        await WaitForStartsAsync(1);
        await EnqueueWithIdAsync(ids[1], "hold");
        await WaitForStartsAsync(2);
        await ReleaseAsync();

        await Assert.AllAsync(ids, id => AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1));
    }

    private static IList<string> GetAkkaRoles(MeshTestNode node) =>
        node.Services.GetRequiredService<ActorSystem>().Settings.Config.GetStringList("akka.cluster.roles");

    private string FindKey<T>(MeshTestNode owner)
        where T : class => Enumerable.Range(0, 1_000).Select(number => $"{number}").First(key => Cluster.OwnerOf<T>(key) == owner);
}
