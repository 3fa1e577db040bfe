using Mesh.FailureDetection;

namespace Mesh.Tests.FailureDetection;

public sealed class PoolHealthTests
{
    [Theory]
    [InlineData(".......", false)]
    [InlineData("........", true)]
    [InlineData(".r.r.r.r.r.r.r.r", false)] // each probe waits for at most 0.5 s
    [InlineData("..r..r..r", true)]
    [InlineData(".....rr.....rr.....", false)]
    [InlineData("........rrrrrrrrrrrrrrrrrrrr", true)]
    [InlineData("........rrrrrrrrrrrrrrrrrrrrr", false)]
    [InlineData("........rrrrrrrrrr..rrrrrrrrrrr", true)] // a delay restarts the recovery
    public void Check_ProbesWait_StarvesAfter2SecondsAndRecoversAfter5(string checks, bool isStarved) =>
        Assert.Equal(isStarved, After(checks).IsStarved);

    [Theory]
    [InlineData("r.", true)]
    [InlineData("r..", false)]
    [InlineData("r..rr", true)]
    [InlineData("........rrr", false)]
    public void IsHealthy_LateOrRecovering_IsFalse(string checks, bool isHealthy) => Assert.Equal(isHealthy, After(checks).IsHealthy);

    /// <summary>Returns the state after some checks: "r" if the probe has run, and "." if it still waits.</summary>
    internal static PoolHealth After(string checks) => checks.Aggregate(default(PoolHealth), (health, check) => health.Check(check == 'r'));
}
