using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>Simulates workflows in virtual time, with random faults that depend on the seed.</summary>
public sealed class ShipmentTests(ITestOutputHelper output)
{
    internal const int Few = 30;

    private const int Many = 1_000;
    private const ulong MaxSeeds = 300; // the search ends at the first seed that fails

    [Fact]
    public void ThousandWorkflows_WithAndWithoutSeeds_CompleteAndCallOnce() =>
        SeedRange.FromEnvironment(new SeedRange(1, 2)).Check(seed => ShipmentRun.Run(seed, Many), output);

    [Fact]
    public void FewWorkflows_UnderEachSeed_CompleteAndCallOnce() => SeedRange.Later(lastSeed: 30).Check(seed => ShipmentRun.Run(seed, Few), output);

    [Fact]
    public void Workflows_WithOneWorkerOnEachNode_CompleteAndCallOnce() =>
        SeedRange.Later(lastSeed: 10).Check(seed => ShipmentRun.RunWithQueuedSteps(seed, Few, Safeguards.All), output);

    [Fact]
    public void OneSeed_Replayed_WritesItsLog() => SeedRange.Replay(seed => ShipmentRun.Run(seed, Few, traced: true), output);

    [Fact]
    public void Simulation_SameSeed_GivesTheSameRun() =>
        Assert.Equal(ShipmentRun.Run(7, Few, traced: true).Log, ShipmentRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void Call_WithoutOneTransaction_IsLostOrRepeated() =>
        AssertBreaks("a call has not taken effect once", Safeguards.All.Without(Safeguard.OneTransaction));

    [Fact]
    public void Instance_WithoutDroppingStaleLiveObjects_GetsAheadOfItsHistory() =>
        AssertBreaks("an instance has not completed", Safeguards.All.Without(Safeguard.DropStaleLiveObjects), likelySeed: 105);

    [Fact]
    public void Step_WithoutWaitingForTheCommit_RunsWithoutBeingStored() =>
        AssertBreaks("a step ran while", Safeguards.All.Without(Safeguard.StepsBeginAfterCommit));

    [Fact]
    public void PausedNode_WithoutLeaseCheck_RunsAStepAfterItsResultWasRecorded()
    {
        var breaking = FindBreakingSeed(
            "a step ran while", seed => ShipmentRun.RunWithQueuedSteps(seed, Few, Safeguards.All.Without(Safeguard.StepsBeginWithinLease)));

        Assert.Empty(ShipmentRun.RunWithQueuedSteps(breaking, Few, Safeguards.All).Broken);
    }

    private void AssertBreaks(string violation, Safeguards safeguards, ulong likelySeed = 1) =>
        FindBreakingSeed(violation, seed => ShipmentRun.Run(seed, Few, safeguards), likelySeed);

    /// <summary>Tries <paramref name="likelySeed"/> first. If a search takes long, pass the last seed in the test's output.</summary>
    private ulong FindBreakingSeed(string violation, Func<ulong, Verdict> run, ulong likelySeed = 1) =>
        Assert.Single(new SeedRange(1, MaxSeeds).All.Prepend(likelySeed).Distinct().Where(seed =>
        {
            var broken = run(seed).Broken.FirstOrDefault(line => line.StartsWith(violation, StringComparison.Ordinal));
            output.WriteLine($"seed {seed}: {broken}");
            return broken is not null;
        }).Take(1));
}
