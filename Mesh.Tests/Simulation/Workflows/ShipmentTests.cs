using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>Simulates workflows in virtual time, each run with the faults that its seed draws.</summary>
[Slow]
public sealed class ShipmentTests(ITestOutputHelper output)
{
    internal const int Few = 30;

    private const int Many = 1_000;
    private const ulong Enough = 300; // the first seed that breaks ends the search

    [Fact]
    public void ThousandWorkflows_WithAndWithoutSeeds_CompleteAndCallOnce() =>
        SeedRange.FromEnvironment(new SeedRange(1, 2)).Check(seed => ShipmentRun.Run(seed, Many), output);

    [Fact]
    public void FewWorkflows_UnderEachSeed_CompleteAndCallOnce() => SeedRange.SlowTier(lastSeed: 30).Check(seed => ShipmentRun.Run(seed, Few), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => ShipmentRun.Run(seed, Few, traced: true), output);

    [Fact]
    public void SameSeed_GivesTheSameRun() => Assert.Equal(ShipmentRun.Run(7, Few, traced: true).Log, ShipmentRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void WithoutOneTransaction_ACallIsLostOrRepeated() =>
        AssertBreaks("a call has not taken effect once", Safeguards.All with { Store = StoreSafeguards.All with { OneTransaction = false } });

    [Fact]
    public void WithoutDroppingTheMethodsObject_AnInstanceGetsAheadOfItsHistory() =>
        AssertBreaks("an instance has not completed", Safeguards.All with { LiveObjects = false });

    [Fact]
    public void WithoutWaitingForTheCommit_AStepRunsThatIsNotStored() =>
        AssertBreaks("a step ran while", Safeguards.All, WorkflowRule.StepsBeginAfterCommit);

    /// <summary>Few seeds show it, so the search begins with one that did.</summary>
    [Fact]
    public void WithoutCheckingTheLease_APausedNodeRunsAStepAfterItsResultWasRecorded() =>
        AssertBreaks("a step ran while", Safeguards.All, WorkflowRule.StepsBeginWithinLease, firstSeed: 77);

    private void AssertBreaks(string promise, Safeguards safeguards, WorkflowRule disabledRules = default, ulong firstSeed = 1) =>
        Assert.Contains(new SeedRange(1, Enough).All.Prepend(firstSeed).Distinct(), seed =>
        {
            var broken = ShipmentRun.Run(seed, Few, safeguards, disabledRules).Broken.FirstOrDefault(line => line.StartsWith(promise, StringComparison.Ordinal));
            output.WriteLine($"seed {seed}: {broken}");
            return broken is not null;
        });
}
