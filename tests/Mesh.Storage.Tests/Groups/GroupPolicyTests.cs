using Mesh.Storage.Groups;

namespace Mesh.Storage.Tests.Groups;

public sealed class GroupPolicyTests
{
    private readonly GroupPolicy _policy = new(maxGroups: 4);

    [Theory]
    [InlineData(2.5, 2.6, 4)] // a distant database, and idle processors
    [InlineData(2.5, 4.2, 2)] // a distant database, and busy processors
    [InlineData(2.5, 6.0, 1)] // a distant database, and saturated processors
    [InlineData(0.3, 1.5, 1)] // a local database, and busy processors
    [InlineData(0, 0, 1)] // a clock that stands still, as in a test cluster
    public void RecordDuration_SteadyLoad_LimitFollowsTheTimeInQueues(double fastest, double usual, int expectedLimit)
    {
        RecordLoad(fastest, usual);

        Assert.Equal(expectedLimit, _policy.Limit);
    }

    [Fact]
    public void RecordDuration_OneLongPause_KeepsTheLimit()
    {
        RecordLoad(2.5, 2.6);

        _policy.RecordDuration(TimeSpan.FromHours(1));

        Assert.Equal(4, _policy.Limit);
    }

    [Fact]
    public void RecordDuration_TheDatabaseMovesAway_ForgetsTheOldRoundTrip()
    {
        RecordLoad(0.3, 1.5);

        RecordLoad(5, 5.2);

        Assert.Equal(4, _policy.Limit);
    }

    [Theory]
    [InlineData(0, 0, 0, false)]
    [InlineData(1, 0, 0, true)]
    [InlineData(1, 3, 3, true)]
    [InlineData(1, 4, 4, false)] // the limit
    [InlineData(3, 1, 12, false)] // less than a quarter of all entries
    [InlineData(4, 1, 12, true)]
    [InlineData(GroupQueue.MaxKeys, 4, 4, false)]
    public void ShouldStart_LimitOfFour_NeedsAFreePlaceAndAShareOfTheEntries(int waiting, int groups, int running, bool expected)
    {
        RecordLoad(2.5, 2.6);

        Assert.Equal(expected, _policy.ShouldStart(new GroupLoad(waiting, groups, running, TimeSpan.Zero)));
    }

    [Theory]
    [InlineData(GroupQueue.MaxKeys - 1, 1, 19, false)]
    [InlineData(GroupQueue.MaxKeys, 1, 0, true)]
    [InlineData(1, 1, 20, true)]
    [InlineData(GroupQueue.MaxKeys, 2, 20, false)]
    public void ShouldStart_LimitOfOne_AllowsASecondGroupIfItIsFullOrTheFirstIsSlow(int waiting, int groups, int age, bool expected) =>
        Assert.Equal(expected, _policy.ShouldStart(new GroupLoad(waiting, groups, groups, TimeSpan.FromMilliseconds(age))));

    [Fact]
    public void ShouldStart_DatabaseWithOneWriter_NeverStartsASecondGroup()
    {
        var policy = new GroupPolicy(maxGroups: 1);
        policy.RecordDuration(TimeSpan.FromMilliseconds(2));

        Assert.False(policy.ShouldStart(new GroupLoad(1, 1, 1, TimeSpan.Zero)));
        Assert.False(policy.ShouldStart(new GroupLoad(GroupQueue.MaxKeys, 1, 1, TimeSpan.FromSeconds(1))));
    }

    /// <summary>Records 100 groups, of which every twentieth finds no queue.</summary>
    private void RecordLoad(double fastestMilliseconds, double usualMilliseconds)
    {
        for (var group = 0; group < 100; group++)
        {
            _policy.RecordDuration(TimeSpan.FromMilliseconds(group % 20 == 0 ? fastestMilliseconds : usualMilliseconds));
        }
    }
}
