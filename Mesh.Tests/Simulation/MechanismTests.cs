using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation;

/// <summary>Proves that simulations can fail: without each safeguard, a promise is soon broken.</summary>
[Slow]
public sealed class MechanismTests
{
    private const ulong Enough = 300;

    [Fact]
    public void WithoutDedupARequestRunsTwiceInOneProcess() =>
        AssertBreaks(Safeguard.Deduplication, "it ran twice in one process");

    [Fact]
    public void WithoutReleaseBeforeGainTwoServeOneKey() =>
        AssertBreaks(Safeguard.ReleaseBeforeTakeover, "serve 'key");

    [Fact]
    public void WithoutTheLeaseTwoServeOneKey() =>
        AssertBreaks(Safeguard.Lease, "serve 'key");

    [Fact]
    public void WithoutSuspicionAFrozenNodeTakesRequestsWithIt()
    {
        Assert.All(Seeds(10), seed => Assert.Equal(0, SimulatedRun.FailedWhileFrozen(seed, Safeguards.All)));
        Assert.Contains(
            Seeds(10), seed => SimulatedRun.FailedWhileFrozen(seed, Safeguards.All.Without(Safeguard.AvoidSuspects)) > 0);
    }

    private static void AssertBreaks(Safeguard disabled, string promise) => Assert.Contains(
        Seeds(Enough), seed => SimulatedRun.Run(seed, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.Contains(promise)));

    private static IEnumerable<ulong> Seeds(ulong count) => new SeedRange(1, count).All;
}
