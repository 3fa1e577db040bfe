using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>Simulates topics in virtual time, each with the faults that its seed draws.</summary>
[Slow]
public sealed class TopicTests(ITestOutputHelper output)
{
    private const int Many = 1_000;
    internal const int Few = 10;
    private const ulong Enough = 300; // the first one that breaks ends the search

    [Fact]
    public void AThousandSubscribersGetEachEventOnceAndInOrder() =>
        SeedRange.FromEnvironment(new SeedRange(1, 1)).Check(seed => NewsRun.Run(seed, Many), output);

    [Fact]
    public void FewSubscribers_AnySeed_GetEachEventOnceAndInOrder() =>
        SeedRange.SlowTier(lastSeed: 40).Check(seed => NewsRun.Run(seed, Few), output);

    /// <summary>With few subscribers, or with many if <c>MESH_SIMULATION_MANY</c> is set.</summary>
    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(
        seed => NewsRun.Run(seed, Environment.GetEnvironmentVariable("MESH_SIMULATION_MANY") is null ? Few : Many, traced: true), output);

    [Fact]
    public void Simulation_SameSeed_GivesTheSameRun() =>
        Assert.Equal(NewsRun.Run(7, Few, traced: true).Log, NewsRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void WithoutOrderEventsOvertakeEachOther() => AssertBreaks(Safeguard.MessageOrder, "out of order");

    [Fact]
    public void WithoutOneTransactionEventsAreLostOrComeTwice() =>
        AssertBreaks(Safeguard.OneTransaction, "not once");

    [Fact]
    public void WithoutStoredRepliesARepeatedRequestPublishesTwice() =>
        AssertBreaks(Safeguard.StoredReplies, "not once");

    private static void AssertBreaks(Safeguard disabled, string promise) => Assert.Contains(
        new SeedRange(1, Enough).All,
        seed => NewsRun.Run(seed, Few, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.StartsWith(promise, StringComparison.Ordinal)));
}
