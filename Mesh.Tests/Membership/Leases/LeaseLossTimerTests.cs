using Mesh.Membership;

namespace Mesh.Tests.Membership;

public sealed class LeaseLossTimerTests
{
    private readonly LeaseLossTimer _timer = new();

    [Fact]
    public void Advance_RegularChecks_CountsTheWholeLoss()
    {
        Check(at: 100, lostFor: null);

        var counted = Enumerable.Range(1, 30).Select(check => Check(at: 100 + (check * 0.5), lostFor: check * 0.5)).ToArray();

        Assert.Equal(15, counted[^1]);
    }

    [Fact]
    public void Advance_NodeWasPaused_CountsOneSecond()
    {
        Check(at: 100, lostFor: null);

        Assert.Equal(1, Check(at: 145, lostFor: 41));
        Assert.Equal(1.5, Check(at: 145.5, lostFor: 41.5));
    }

    [Fact]
    public void Advance_EveryCheckIsLate_KeepsCounting()
    {
        Check(at: 100, lostFor: null);

        var counted = Enumerable.Range(1, 15).Select(check => Check(at: 100 + (check * 5), lostFor: check * 5)).ToArray();

        Assert.Equal(15, counted[^1]);
    }

    [Fact]
    public void Advance_LeaseWasHeldBetweenTwoChecks_StartsAgain()
    {
        Check(at: 100, lostFor: 10);

        Assert.Equal(0.25, Check(at: 101, lostFor: 0.25));
    }

    private double Check(double at, double? lostFor) =>
        _timer.Advance(TimeSpan.FromSeconds(at), lostFor is { } seconds ? TimeSpan.FromSeconds(seconds) : null).TotalSeconds;
}
