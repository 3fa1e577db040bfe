using Mesh.Upstreams;
using static Mesh.Tests.Upstreams.UpstreamDefinitions;

namespace Mesh.Tests.Upstreams;

public sealed class RegistrationExpiryTests
{
    private readonly RegistrationExpiry _lives = new();

    [Fact]
    public void AnInstanceIsOverWithoutAHeartbeat()
    {
        _lives.Update([Entry(heartbeat: 1)], At(0));

        Assert.Empty(_lives.Expire(At(9.9)));
        Assert.Equal("orders/a", Assert.Single(_lives.Expire(At(10))));
        Assert.Empty(_lives.Expire(At(11)));
        Assert.True(_lives.IsExpired("orders/a"));
    }

    [Fact]
    public void AHeartbeatBeginsItsTimeAnew()
    {
        _lives.Update([Entry(heartbeat: 1)], At(0));
        _lives.Update([Entry(heartbeat: 1)], At(5)); // the same value again is no heartbeat
        _lives.Update([Entry(heartbeat: 2)], At(8));

        Assert.Empty(_lives.Expire(At(17.9)));
        Assert.Equal("orders/a", Assert.Single(_lives.Expire(At(18))));
        _lives.Update([Entry(heartbeat: 3)], At(20));
        Assert.False(_lives.IsExpired("orders/a"));
    }

    [Theory]
    [InlineData(45, 55)]
    [InlineData(500, 60)] // never more than the full time-to-live
    public void Expire_NodeWasPaused_ExcludesThePause(double pause, double expiresAt)
    {
        _lives.Update([Entry(heartbeat: 1)], At(0));

        _lives.ExcludePause(TimeSpan.FromSeconds(pause), At(50));

        Assert.Empty(_lives.Expire(At(expiresAt - 0.1)));
        Assert.Equal("orders/a", Assert.Single(_lives.Expire(At(expiresAt))));
    }

    [Fact]
    public void WithoutATimeToLiveItStays()
    {
        _lives.Update([new("orders/a", new InstanceEntry(Instance("a"), 1))], At(0));

        Assert.Empty(_lives.Expire(At(1_000_000)));
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static KeyValuePair<string, UpstreamEntry> Entry(long heartbeat) =>
        new("orders/a", new InstanceEntry(Instance("a") with { TimeToLive = TimeSpan.FromSeconds(10) }, heartbeat));
}
