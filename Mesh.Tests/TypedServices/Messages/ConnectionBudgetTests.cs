using Mesh.TypedServices;

namespace Mesh.Tests.TypedServices.Durable;

public sealed class ConnectionBudgetTests
{
    [Theory]
    [InlineData(null, null, 1, 2)]
    [InlineData(100, null, 1, 25)]
    [InlineData(100, 100, 3, 11)]
    [InlineData(100, 1_000, 3, 25)]
    [InlineData(100, 100, 50, 4)]
    [InlineData(3, 100, 0, 1)]
    public void GetDefaultLimit_PoolAndServer_LeavesMostOfBoth(int? poolSize, int? serverConnections, int nodes, int expected) =>
        Assert.Equal(expected, ConnectionBudget.GetDefaultLimit(poolSize, serverConnections, nodes));

    [Fact]
    public void Release_OneServiceHasABacklog_ServesTheOtherServiceFirst()
    {
        var budget = new ConnectionBudget(_ => 1);
        var granted = new List<string>();
        string[] arrivals = ["import", "import", "import", "mail"];
        Assert.Equal(1, arrivals.Count(service => budget.TryAcquire(service, () => granted.Add(service))));

        budget.Release("import");
        budget.Release("mail");

        Assert.Equal(["mail", "import"], granted);
        Assert.Equal((1, 1), budget.Count);
    }

    [Fact]
    public void AddPool_RaisesTheLimit_StartsWaitingKeys()
    {
        var budget = new ConnectionBudget(poolSize => ConnectionBudget.GetDefaultLimit(poolSize, serverConnections: null, nodes: 1));
        var granted = 0;
        Assert.Equal(2, Enumerable.Range(0, 20).Count(_ => budget.TryAcquire("import", () => granted++)));

        budget.AddPool(typeof(int), () => 40);
        budget.AddPool(typeof(long), () => 100);

        Assert.Equal((8, (10, 10)), (granted, budget.Count));
    }
}
