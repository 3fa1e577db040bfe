using Mesh.Tests.Support;
using Mesh.Workflows;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>Simulates <see cref="TabRun"/> in virtual time, each run with the faults that its seed draws.</summary>
[Slow]
public sealed class TabTests(ITestOutputHelper output)
{
    internal const int Few = 20;

    [Fact]
    public void Tabs_UnderEachSeed_AnswerOnceAndKeepTheirLimit() =>
        SeedRange.SlowTier(lastSeed: 30).Check(seed => TabRun.Run(seed, Few), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => TabRun.Run(seed, Few, traced: true), output);

    [Fact]
    public void SameSeed_GivesTheSameRun() => Assert.Equal(TabRun.Run(7, Few, traced: true).Log, TabRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void WithoutStoringARequestOnce_ARepeatedCallCountsTwice() => Assert.Contains(new SeedRange(1, 30).All, seed =>
        TabRun.Run(seed, Few, WorkflowRule.RequestsAreStoredOnce).Broken.Any(line => Mentions.Has(line, "wrong answer")));
}
