using Mesh.Membership;

namespace Mesh.Tests.Membership;

public sealed class GossipIntakeTests
{
    private readonly GossipIntake _intake = new();

    [Theory]
    [InlineData(false, 20, 100)]
    [InlineData(true, 6, 100)]
    [InlineData(true, 7, 22)]
    public void Flood_OfTenSeconds_IsLimitedOnlyOnAnOverloadedNodeAmongMany(bool isOverloaded, int members, int admitted) =>
        Assert.Equal(admitted, Enumerable.Range(0, 100).Count(step => _intake.TryAdmit(isOverloaded, members, TimeSpan.FromMilliseconds(100 * step))));

    [Fact]
    public void Burst_AfterALongSilence_IsLimitedToThreeMessages()
    {
        Assert.True(_intake.TryAdmit(isOverloaded: true, members: 20, TimeSpan.Zero));

        Assert.Equal(3, Enumerable.Range(0, 10).Count(_ => _intake.TryAdmit(isOverloaded: true, members: 20, TimeSpan.FromHours(1))));
    }
}
