using Mesh.Keys;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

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
        var budget = new ConnectionBudget(_ => 4);
        var granted = new List<string>();
        string[] arrivals = [.. Enumerable.Repeat("import", 10), "mail", "mail"];
        Assert.Equal(5, arrivals.Count(service => budget.TryAcquire(service, () => granted.Add(service))));

        budget.Release("import");
        budget.Release("import");
        budget.Release("import");

        Assert.Equal(["mail", "import"], granted);
        Assert.Equal((4, 4), budget.Count);
    }

    [Fact]
    public void Place_MethodHangs_IsReleasedOnce()
    {
        var (budget, clock, granted) = (new ConnectionBudget(_ => 1), new FakeTimeProvider(), 0);
        Assert.Equal(1, Enumerable.Range(0, 3).Count(_ => budget.TryAcquire("import", () => granted++)));

        using (new BudgetPlace(budget, "import", clock, TimeSpan.FromMinutes(1)))
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal(1, granted);
        }

        Assert.Equal(1, granted);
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
