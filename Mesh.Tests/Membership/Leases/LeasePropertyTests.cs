namespace Mesh.Tests.Membership;

/// <summary>Random schedules under fixed seeds: no node has a lease when it has lapsed by the voters' fences.</summary>
public sealed class LeasePropertyTests
{
    private const int Simulations = 1_500;
    private const int ReadSimulations = 200;

    [Fact]
    public void NoIncarnationHoldsALeaseAfterItsFencesHaveLapsed()
    {
        var (held, lapsed, late) = (0, 0, 0);
        foreach (var seed in Enumerable.Range(0, Simulations))
        {
            var simulation = new LeaseSimulation(seed);
            Assert.True(simulation.Run() is not { } at, $"held and lapsed at once (seed {seed})");
            held += simulation.Held ? 1 : 0;
            lapsed += simulation.Held && simulation.Lapsed ? 1 : 0;
            late += simulation.Held && simulation.Lapsed && simulation.HasLateVoter ? 1 : 0;
        }

        Assert.True(held > Simulations / 2, $"a lease was held in {held} stories only");
        Assert.True(lapsed > Simulations / 3, $"a lease that was held has lapsed in {lapsed} stories only");
        Assert.True(late > Simulations / 10, $"in {late} stories only with a voter that never knew its holder");
    }

    [Fact]
    public void AFenceThatSaysTooLittleWouldBeSeen() => Assert.Contains(
        Enumerable.Range(0, Simulations),
        seed => new LeaseSimulation(seed, fence => fence with { LapsesIn = TimeSpan.Zero }).Run() is not null);

    [Fact]
    public void ANodeNoticesEachGapInItsRightToAnswerFromMemoryThatOthersKnowOf()
    {
        var gaps = 0;
        foreach (var seed in Enumerable.Range(0, ReadSimulations))
        {
            var simulation = new ReadLeaseSimulation(seed);
            var unnoticed = simulation.Run();
            Assert.True(unnoticed is null, $"it did not notice the gap at {unnoticed} s (seed {seed})");
            gaps += simulation.Gaps;
        }

        Assert.True(gaps > ReadSimulations, $"{gaps} gaps only");
    }

    [Fact]
    public void AGapThatALateAnswerHidesWouldBeSeen() => Assert.Contains(
        Enumerable.Range(0, ReadSimulations), seed => new ReadLeaseSimulation(seed, countsReceipt: false).Run() is not null);
}
