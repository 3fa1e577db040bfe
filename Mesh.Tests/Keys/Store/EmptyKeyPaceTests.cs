using Mesh.Keys;

namespace Mesh.Tests.Keys;

public sealed class EmptyKeyPaceTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void GetPagePause_AnyNumberOfNodes_TogetherReadFivePagesASecond(int nodes) =>
        Assert.Equal(5, nodes / EmptyKeyPace.GetPagePause(nodes).TotalSeconds, precision: 9);

    [Theory]
    [InlineData(1, 1, 10)]
    [InlineData(90, 1, 30)]
    [InlineData(90, 20, 600)]
    [InlineData(10_000, 20, 7 * 24 * 60)]
    public void GetPassPause_MorePagesOrNodes_GrowsFromTenMinutesToAWeek(int pages, int nodes, int minutes) =>
        Assert.Equal(TimeSpan.FromMinutes(minutes), EmptyKeyPace.GetPassPause([(pages, nodes)]));

    [Fact]
    public void GetPassPause_SeveralServices_CountsTheNodesOfEachService() =>
        Assert.Equal(TimeSpan.FromMinutes(30 + 20), EmptyKeyPace.GetPassPause([(90, 1), (3, 20)]));
}
