using Mesh.Background;

namespace Mesh.Tests.Background;

public sealed class LeaseGraceTests
{
    private readonly LeaseGrace _grace = new();

    [Fact]
    public void Observe_ShortGapsOrAClockThatMovesBack_GivesNoGrace()
    {
        Assert.Equal(100, Observe(100, 0));
        Assert.Equal(115, Observe(115, 15));
        Assert.Equal(50, Observe(50, 16));
    }

    [Theory]
    [InlineData(1)] // the clock has jumped
    [InlineData(600)] // the store was unavailable
    public void Observe_LongGap_KeepsTheEarlierLeasesForTenSeconds(int elapsedSeconds)
    {
        Observe(100, 0);

        Assert.Equal(100, Observe(700, elapsedSeconds));
        Assert.Equal(100, Observe(709, elapsedSeconds + 9));
        Assert.Equal(710, Observe(710, elapsedSeconds + 10));
    }

    [Fact]
    public void Observe_SecondJumpDuringTheGrace_ExtendsTheGraceOfTheSameLeases()
    {
        Observe(100, 0);
        Observe(700, 1);

        Assert.Equal(100, Observe(900, 5));
        Assert.Equal(100, Observe(909, 14));
        Assert.Equal(910, Observe(910, 15));
    }

    private long Observe(int clockSeconds, int monotonicSeconds) =>
        _grace.Observe(DateTimeOffset.FromUnixTimeSeconds(clockSeconds), TimeSpan.FromSeconds(monotonicSeconds)).ToUnixTimeSeconds();
}
