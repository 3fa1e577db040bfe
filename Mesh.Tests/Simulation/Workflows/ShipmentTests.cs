using Mesh.Tests.Support;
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
    public void Workflows_WithOneWorkerOnEachNode_CompleteAndCallOnce() =>
        SeedRange.SlowTier(lastSeed: 10).Check(seed => ShipmentRun.RunWithQueuedSteps(seed, Few, Safeguards.All), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => ShipmentRun.Run(seed, Few, traced: true), output);

    [Fact]
    public void SameSeed_GivesTheSameRun() => Assert.Equal(ShipmentRun.Run(7, Few, traced: true).Log, ShipmentRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void WithoutOneTransaction_ACallIsLostOrRepeated() =>
        AssertBreaks("a call has not taken effect once", Safeguards.All.Without(Safeguard.OneTransaction));

    [Fact]
    public void WithoutDroppingTheMethodsObject_AnInstanceGetsAheadOfItsHistory() =>
        AssertBreaks("an instance has not completed", Safeguards.All.Without(Safeguard.DropStaleLiveObjects));

    [Fact]
    public void WithoutWaitingForTheCommit_AStepRunsThatIsNotStored() =>
        AssertBreaks("a step ran while", Safeguards.All.Without(Safeguard.StepsBeginAfterCommit));

    [Fact]
    public void WithoutCheckingTheLease_APausedNodeRunsAStepAfterItsResultWasRecorded()
    {
        var breaking = FindBreakingSeed(
            "a step ran while", seed => ShipmentRun.RunWithQueuedSteps(seed, Few, Safeguards.All.Without(Safeguard.StepsBeginWithinLease)));

        Assert.Empty(ShipmentRun.RunWithQueuedSteps(breaking, Few, Safeguards.All).Broken);
    }

    private void AssertBreaks(string promise, Safeguards safeguards) =>
        FindBreakingSeed(promise, seed => ShipmentRun.Run(seed, Few, safeguards));

    private ulong FindBreakingSeed(string promise, Func<ulong, Verdict> run) =>
        Assert.Single(new SeedRange(1, Enough).All.Where(seed =>
        {
            var broken = run(seed).Broken.FirstOrDefault(line => line.StartsWith(promise, StringComparison.Ordinal));
            output.WriteLine($"seed {seed}: {broken}");
            return broken is not null;
        }).Take(1));
}
