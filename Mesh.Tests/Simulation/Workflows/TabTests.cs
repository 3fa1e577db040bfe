using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>Simulates <see cref="TabRun"/> in virtual time, with random faults that depend on the seed.</summary>
public sealed class TabTests(ITestOutputHelper output)
{
    internal const int Few = 20;

    [Fact]
    public void Tabs_UnderEachSeed_AnswerOnceAndKeepTheirLimit() =>
        SeedRange.Later(lastSeed: 10).Check(seed => TabRun.Run(seed, Few), output);

    [Fact]
    public void OneSeed_Replayed_WritesItsLog() => SeedRange.Replay(seed => TabRun.Run(seed, Few, traced: true), output);

    [Fact]
    public void Simulation_SameSeed_GivesTheSameRun() =>
        Assert.Equal(TabRun.Run(7, Few, traced: true).Log, TabRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void RepeatedCall_WithoutStoringRequestsOnce_CountsTwice() => AssertBreaks("two answers", Safeguard.RequestsAreStoredOnce);

    [Fact]
    public void Steps_WithoutSeparateRuns_ShareAnIdAcrossRuns() => AssertBreaks("share the ID", Safeguard.RunsAreSeparate);

    [Fact]
    public void Slot_WithoutReleases_Leaks() =>
        AssertBreaks("still has a holder", Safeguard.EndedAttemptsRelease, Safeguard.HoldersAreChecked);

    private static void AssertBreaks(string violation, params Safeguard[] disabled) =>
        Assert.Contains(TabRun.Run(seed: 1, instances: 1, Safeguards.All.Without(disabled)).Broken, line => Mentions.Has(line, violation));
}
