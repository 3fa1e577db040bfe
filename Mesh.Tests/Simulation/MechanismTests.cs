namespace Mesh.Tests.Simulation;

/// <summary>Proves that simulations can fail: without each safeguard, a guarantee is soon violated.</summary>
public sealed class MechanismTests
{
    private const ulong MaxSeeds = 300;

    [Fact]
    public void Request_WithoutDeduplication_RunsTwiceInOneProcess() =>
        AssertBreaks(Safeguard.Deduplication, "it ran twice in one process");

    [Fact]
    public void Key_WithoutReleaseBeforeTakeover_IsServedByTwoNodes() =>
        AssertBreaks(Safeguard.ReleaseBeforeTakeover, "serve 'key");

    [Fact]
    public void Key_WithoutLease_IsServedByTwoNodes() =>
        AssertBreaks(Safeguard.Lease, "serve 'key");

    [Fact]
    public void Requests_NodeIsFrozen_FailOnlyIfSuspectsAreNotAvoided()
    {
        Assert.All(Seeds(10), seed => Assert.Equal(0, SimulatedRun.FailedWhileFrozen(seed, Safeguards.All)));
        Assert.Contains(
            Seeds(10), seed => SimulatedRun.FailedWhileFrozen(seed, Safeguards.All.Without(Safeguard.AvoidSuspects)) > 0);
    }

    private static void AssertBreaks(Safeguard disabled, string violation) => Assert.Contains(
        Seeds(MaxSeeds), seed => SimulatedRun.Run(seed, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.Contains(violation)));

    private static IEnumerable<ulong> Seeds(ulong count) => new SeedRange(1, count).All;
}
