using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Topics;

/// <summary>Simulates topics in virtual time, with random faults that depend on the seed.</summary>
public sealed class TopicTests(ITestOutputHelper output)
{
    private const int Many = 1_000;
    internal const int Few = 10;
    private const ulong MaxSeeds = 300; // the search ends at the first seed that fails

    [Fact]
    public void ThousandSubscribers_AnySeed_GetEachEventOnceAndInOrder() =>
        SeedRange.FromEnvironment(new SeedRange(1, 1)).Check(seed => NewsRun.Run(seed, Many), output);

    [Fact]
    public void FewSubscribers_AnySeed_GetEachEventOnceAndInOrder() =>
        SeedRange.Later(lastSeed: 40).Check(seed => NewsRun.Run(seed, Few), output);

    /// <summary>Replays one seed with few subscribers, or with many if <c>MESH_SIMULATION_MANY</c> is set.</summary>
    [Fact]
    public void OneSeed_Replayed_WritesItsLog() => SeedRange.Replay(
        seed => NewsRun.Run(seed, Environment.GetEnvironmentVariable("MESH_SIMULATION_MANY") is null ? Few : Many, traced: true), output);

    [Fact]
    public void Simulation_SameSeed_GivesTheSameRun() =>
        Assert.Equal(NewsRun.Run(7, Few, traced: true).Log, NewsRun.Run(7, Few, traced: true).Log);

    [Fact]
    public void Events_WithoutMessageOrder_ArriveOutOfOrder() => AssertBreaks(Safeguard.MessageOrder, "out of order");

    [Fact]
    public void Events_WithoutOneTransaction_AreLostOrDuplicated() =>
        AssertBreaks(Safeguard.OneTransaction, "not once");

    [Fact]
    public void RepeatedRequest_WithoutStoredReplies_PublishesTwice() =>
        AssertBreaks(Safeguard.StoredReplies, "not once");

    private static void AssertBreaks(Safeguard disabled, string violation) => Assert.Contains(
        new SeedRange(1, MaxSeeds).All,
        seed => NewsRun.Run(seed, Few, Safeguards.All.Without(disabled)).Broken
            .Any(broken => broken.StartsWith(violation, StringComparison.Ordinal)));
}
