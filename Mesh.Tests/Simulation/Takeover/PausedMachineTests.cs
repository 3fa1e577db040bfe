using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Simulates clusters with a shared store whose machines are paused: their monotonic clocks stand still, and they don't know it.</summary>
public sealed class PausedMachineTests(ITestOutputHelper output)
{
    private const ulong Enough = 100;

    [Fact]
    public void NoSeedGivesAStaleAnswerOrLosesADeposit() =>
        SeedRange.Later(lastSeed: 20).Check(seed => TakeoverRun.RunWithPauses(seed, Safeguards.All), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() =>
        SeedRange.Replay(seed => TakeoverRun.RunWithPauses(seed, Safeguards.All, traced: true), output);

    [Fact]
    public void ANodeThatTrustsItsOwnClockGivesStaleAnswers() => Assert.Contains(
        new SeedRange(1, Enough).All,
        seed => TakeoverRun.RunWithPauses(seed, Safeguards.All.Without(Safeguard.ConfirmedReads)).Broken
            .Any(broken => broken.Contains("were known")));
}
