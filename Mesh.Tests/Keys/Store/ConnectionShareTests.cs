using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Keys;

public sealed class ConnectionShareTests
{
    [Fact]
    public void ShareAndBudget_UpTo22NodesOnADefaultServer_LeaveATenth()
    {
        for (var nodes = 1; nodes <= 22; nodes++)
        {
            var share = new ConnectionShare(100, nodes);
            var budget = ConnectionBudget.GetDefaultLimit(100, 100, nodes, share.GetRemaining(share.Own));

            Assert.InRange(nodes * (share.Own + budget), 1, 90);
        }
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(31, false)]
    public async Task Update_RowsOfJoinersAndOfAStoppedNode_CountsTheJoiners(int joiners, bool fits)
    {
        var limit = new FakeLimit();
        var monitor = new ConnectionShareMonitor(limit, NullLogger.Instance);
        var row = new NodeRow("a#1", "a:1", Cluster: null, []);

        monitor.OnListed([.. Enumerable.Repeat(row, joiners), row with { Age = NodeListing.RecentFor }]);
        await monitor.UpdateAsync(MeshView.Empty);

        Assert.Equal((joiners, fits), (limit.Share.Nodes, limit.Share.Fits));
    }

    private sealed class FakeLimit : IConnectionLimit
    {
        public int Current => Share.Own;

        public ConnectionShare Share { get; private set; } = new(100, 0);

        public ValueTask UpdateAsync(int nodes)
        {
            Share = Share with { Nodes = nodes };
            return ValueTask.CompletedTask;
        }
    }
}
