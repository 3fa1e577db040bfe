using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <summary>When a node may answer from memory, and when others know that it may not. Times are in seconds; a lease lasts 1.5.</summary>
public sealed class ReadLeaseTests
{
    [Fact]
    public void Epoch_OnRenewal_ChangesOnlyAfterAGap()
    {
        var first = new ReadLease(TimeSpan.MinValue, 0).Renewed(At(11.5), now: At(10.1));
        Assert.Equal(1, first.EpochAt(At(11.4)));
        Assert.Null(first.EpochAt(At(11.5)));

        Assert.Equal(first, first.Renewed(At(11), now: At(10.2))); // an answer that was overtaken
        Assert.Equal(1, first.Renewed(At(12), now: At(11.4)).EpochAt(At(11.9)));
        Assert.Equal(2, first.Renewed(At(12), now: At(11.5)).EpochAt(At(11.9)));
    }

    /// <summary>Its ping was sent while the lease still held, and was on its way for longer.</summary>
    [Fact]
    public void ALateAnswerDoesNotHideAGap() => Assert.Equal(2, new ReadLease(At(11.5), 1).Renewed(At(12.9), now: At(12)).EpochAt(At(12.1)));

    /// <summary>The lease's duration, the time between pings, and how long a node answers from memory.</summary>
    public static TheoryData<double, double, double> Durations => new()
    {
        { 4, 0.5, 1.5 },
        { 4, 0.1, 1.5 },
        { 6, 1, 3 },
        { 1, 0.2, 1 },
    };

    [Theory]
    [MemberData(nameof(Durations))]
    public void Duration_CoversThreePings_ButNeverExceedsTheLease(double lease, double pingInterval, double duration) =>
        Assert.Equal(At(duration), ReadLease.DurationFor(At(lease), At(pingInterval)));

    /// <summary>What each voter has reported, as the time of the last grant and the time of the question; how many are a veto; the last gap.</summary>
    public static TheoryData<(double GrantedBefore, double AskedAt)[], int, double?> Gaps => new()
    {
        { [], 1, null },
        { [(10, 12)], 1, 12 },
        { [(10, 12)], 2, null },
        { [(10, 11.5)], 1, null }, // its clock may run slow
        { [(10, 12), (10, 13)], 2, 12 },
        { [(10, 12), (11, 13)], 2, null }, // the second one's grant held when the first one answered
        { [(10, 13), (11, 14)], 2, 13 },
        { [(10, 12), (10, 13), (10, 14)], 2, 13 },
        { [(10, 12), (12, 14), (12, 14.5)], 2, 14 },
        { [(10, 12), (10.9, 14)], 2, null }, // the first one may have granted again since
    };

    [Theory]
    [MemberData(nameof(Gaps))]
    public void AGapIsKnownOnceEnoughVotersWereSilentAtOneMoment((double GrantedBefore, double AskedAt)[] voters, int veto, double? gap) => Assert.Equal(
        gap is { } seconds ? At(seconds) : null,
        StandIn.LastGap([.. voters.Select(voter => new VoterSilence(At(voter.GrantedBefore), At(voter.AskedAt)))], veto, At(1.5)));

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
