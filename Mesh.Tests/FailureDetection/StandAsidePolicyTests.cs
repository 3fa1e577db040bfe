using Mesh.FailureDetection;

namespace Mesh.Tests.FailureDetection;

public sealed class StandAsidePolicyTests
{
    private static readonly StandAsidePolicy Policy = new(TimeSpan.FromMilliseconds(500));
    private static readonly PoolHealth Starved = PoolHealthTests.After("..........");
    private static readonly PeerHealth Healthy = new(new("peer", 1), TimeSpan.Zero, IsOlderRelease: false);
    private static readonly PeerHealth Slow = Healthy with { SinceHealthy = null };

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(1, 0, 1)]
    [InlineData(1, 1, 0)]
    [InlineData(2, 1, 2)]
    [InlineData(2, 2, 0)]
    public void FindStandIns_Starved_NeedsHalfOfTheReplicas(int healthy, int slow, int standIns) => Assert.Equal(
        standIns, Policy.FindStandIns(Starved, standsAside: false, [.. Enumerable.Repeat(Healthy, healthy), .. Enumerable.Repeat(Slow, slow)]).Length);

    [Fact]
    public void FindStandIns_PeerHasAnOlderRelease_FindsNone() =>
        Assert.Empty(Policy.FindStandIns(Starved, standsAside: true, [Healthy, Healthy, Slow with { IsOlderRelease = true }]));

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void FindStandIns_PingIsOlderThanTheStarvation_CountsOnlyToStayAside(bool standsAside, int standIns) =>
        Assert.Equal(standIns, Policy.FindStandIns(Starved, standsAside, [Healthy with { SinceHealthy = TimeSpan.FromSeconds(1) }]).Length);
}
