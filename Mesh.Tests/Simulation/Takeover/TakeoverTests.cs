using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Simulates clusters with a shared store in virtual time, each with the faults that its seed draws.</summary>
public sealed class TakeoverTests(ITestOutputHelper output)
{
    private const ulong Enough = 300;

    [Fact]
    public void NoSeedGivesAStaleAnswerOrLosesADeposit() =>
        SeedRange.Later(lastSeed: 20).Check(seed => TakeoverRun.Run(seed), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => TakeoverRun.Run(seed, traced: true), output);

    [Fact]
    public void ANodeThatTrustsItsMemoryForTooLongGivesStaleAnswers() => Assert.Contains(
        new SeedRange(1, Enough).All, seed => TakeoverRun.Run(seed, readDuration: TimeSpan.FromHours(1)).Broken.Any(broken => broken.Contains("were known")));

    [Fact]
    public void TheKeysOfALostNodeAreAnsweredWithin3Seconds() => AssertAnsweredWithin3Seconds(TakeoverRun.LongestWait);

    [Fact]
    public void TheKeysOfANodeThatRestartsAtOnceAreAnsweredWithin3Seconds() =>
        AssertAnsweredWithin3Seconds(seed => TakeoverRun.LongestWaitWithRestart(seed, Safeguards.All));

    [Fact]
    public void TheKeysOfARemovedNodeThatConfirmsNoReadsWaitForItsWholeLease() => Assert.Contains(
        new SeedRange(1, 20).All,
        seed => TakeoverRun.LongestWaitWithRestart(seed, Safeguards.All.Without(Safeguard.ConfirmedReads)).TotalSeconds is > 3.5 and < 5);

    private void AssertAnsweredWithin3Seconds(Func<ulong, TimeSpan> longestWait)
    {
        var longest = new SeedRange(1, 20).All.Max(longestWait);

        output.WriteLine($"the slowest answer took {longest.TotalSeconds:0.00} s");
        Assert.InRange(longest, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3));
    }
}
