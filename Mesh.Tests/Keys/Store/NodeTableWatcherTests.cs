using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Simulation.Replicas;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

/// <summary>Nodes that find each other through the node table, in virtual time.</summary>
public sealed class NodeTableWatcherTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly MemoryNodeTable _table;

    public NodeTableWatcherTests() => _table = new(_clock);

    [Fact]
    public async Task Update_NodesOfOneCluster_AnswerFromMemoryAndWriteRarely()
    {
        Node[] nodes = [await StartAsync("a", cluster: 1), await StartAsync("b", cluster: 1)];

        await RunAsync(seconds: 60, nodes);

        Assert.All(nodes, node => Assert.Equal("alone, mail", node.Summary));
        Assert.Equal(2 * 7, _table.Writes);
    }

    [Fact]
    public async Task Update_SecondClusterStarts_ClaimsNothingBeforeTheFirstHasNoticedIt()
    {
        var first = await StartAsync("a", cluster: 1);
        await RunAsync(seconds: 9, first);

        var second = await StartAsync("b", cluster: 2);
        var claim = second.Sharing.WaitUntilClaimsAreAllowedAsync(default).AsTask();
        await RunAsync(seconds: 1, second, first);

        Assert.Equal(("compares, mail, alarm", "compares, waits"), (first.Summary, second.Summary));
        await RunAsync(seconds: 1, second, first);
        await claim;
        Assert.Equal("compares, alarm", second.Summary);
    }

    [Fact]
    public async Task Update_OtherClusterStops_IsAloneInANewGeneration()
    {
        var (first, second) = (await StartAsync("a", cluster: 1), await StartAsync("b", cluster: 2));
        await RunAsync(seconds: 5, first, second);
        var generation = second.Sharing.Status.Generation;

        await first.Watcher.DisposeAsync();
        await RunAsync(seconds: 1, second);

        Assert.Equal("alone, mail", second.Summary);
        Assert.NotEqual(generation, second.Sharing.Status.Generation);
    }

    [Fact]
    public async Task Update_RowOfACrashedProcess_RaisesNoAlarmAndExpires()
    {
        await StartAsync("a", cluster: 1);
        var restarted = await StartAsync("b", cluster: 2);

        await RunAsync(seconds: 5, restarted);
        Assert.Equal("compares, mail", restarted.Summary);

        await RunAsync(seconds: 55, restarted);
        Assert.Equal("alone, mail", restarted.Summary);
        Assert.Single(await _table.ListAsync());
    }

    [Fact]
    public async Task Update_NewerClusterIsLarger_RunsTheMail()
    {
        Node[] nodes = [await StartAsync("a", cluster: 1), await StartAsync("b", cluster: 2), await StartAsync("c", cluster: 2)];

        await RunAsync(seconds: 10, nodes);

        Assert.Equal([false, true, true], nodes.Select(node => node.Sharing.RunsMail("cart")));
    }

    [Fact]
    public async Task Update_ClustersStoreDifferentServices_IgnoreEachOther()
    {
        var (other, cart) = (await StartAsync("a", cluster: 1, service: "stock"), await StartAsync("b", cluster: 2));

        await RunAsync(seconds: 5, other, cart);

        Assert.Equal("alone, mail", cart.Summary);
    }

    [Fact]
    public async Task Update_OutageWhileAlone_KeepsKeysUntilTheTableIsBack()
    {
        var node = await StartAsync("a", cluster: 1);
        var status = node.Sharing.Status;

        _table.IsDown = true;
        await RunAsync(seconds: 30, node);
        Assert.Equal(status, node.Sharing.Status);

        _table.IsDown = false;
        await RunAsync(seconds: 1, node);
        Assert.Equal(status with { Generation = status.Generation + 1 }, node.Sharing.Status);
    }

    [Fact]
    public async Task Update_OutageMakesTheOtherRowLookOld_KeepsComparing()
    {
        var (first, second) = (await StartAsync("a", cluster: 1), await StartAsync("b", cluster: 2));
        await RunAsync(seconds: 10, first, second);

        _table.IsDown = true;
        await RunAsync(seconds: 120, first, second);
        _table.IsDown = false;
        await RunAsync(seconds: 4, second);

        Assert.Equal("compares, alarm", second.Summary);
    }

    [Fact]
    public async Task Update_TableIsMissing_Serves()
    {
        _table.IsDown = true;

        var node = await StartAsync("a", cluster: 1);

        Assert.Equal("alone, mail", node.Summary);
    }

    private async Task<Node> StartAsync(string name, ulong cluster, string service = "cart")
    {
        var self = Members.Of(name) with { Services = [service], Roles = [$"durable:{service}", "store:postgres"] };
        var view = MeshView.Empty with { Self = self, Members = [self] };
        var (context, sharing) = (new NodeContext(name, _clock, NullLogger.Instance), new StoreSharing());
        sharing.Update(SharingStatus.Unknown);
        var membership = new TableMembership(() => view, () => NodeRows.DescribeMember(view, new ClusterId(cluster)));
        var node = new Node(new(_table, new(_clock), new(sharing, context), context, membership, _clock), sharing, context);
        await node.Watcher.UpdateAsync();
        return node;
    }

    private async Task RunAsync(int seconds, params Node[] nodes)
    {
        for (var second = 0; second < seconds; second++)
        {
            _clock.Advance(NodeTableWatcher.Interval);
            foreach (var node in nodes)
            {
                await node.Watcher.UpdateAsync();
            }
        }
    }

    private sealed record Node(NodeTableWatcher Watcher, StoreSharing Sharing, NodeContext Context)
    {
        public string Summary => (Sharing.Status.MustCompare ? "compares" : "alone")
            + (Sharing.Status.MustWait ? ", waits" : "")
            + (Sharing.RunsMail("cart") ? ", mail" : "")
            + (Context.Alarms.All.IsEmpty ? "" : ", alarm");
    }
}
