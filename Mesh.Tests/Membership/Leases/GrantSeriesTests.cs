using Akka.Cluster;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

/// <summary>What a voter says of its grants, and what a node makes of it whose own clock may have stood still. Times are in seconds.</summary>
public sealed class GrantSeriesTests
{
    private static readonly NodeIdentity X = new("x", 7);
    private static readonly NodeIdentity Voter = new("node2", 1);
    private static readonly TimeSpan ReadLeaseDuration = At(1.5);

    private readonly LeaseGrantor _grantor;
    private readonly Lease _lease;

    public GrantSeriesTests()
    {
        var options = TestOptions.Of(VoterSeeds.Hocon(3, 5001));
        _lease = new Lease(Quorum.Of(options.Node), options.Lease);
        _grantor = new LeaseGrantor(options.Lease, At(0), hasNoPast: true);
        _grantor.ApplyView(LeaseGrantorTests.View(MemberStatus.Up, LeaseGrantorTests.Member(X, MemberStatus.Up)), At(0));
    }

    [Fact]
    public void ASeriesEndsOnceSomebodyHasBeenToldOfASilence()
    {
        var first = SeriesAt(1);
        Assert.Equal(first, SeriesAt(3)); // nobody knows of the two seconds

        Assert.Equal(At(2), Assert.Single(_grantor.ReportSilentAt(At(5))).For);
        Assert.Null(_grantor.SeriesOf(X));
        Assert.Equal(first + 1, SeriesAt(5));

        _grantor.ReportSilenceOf(X, ReadLeaseDuration, At(6)); // too short to prove anything
        Assert.Equal(first + 1, SeriesAt(6));

        _grantor.ReportSilenceOf(X, ReadLeaseDuration, At(8));
        Assert.Equal(first + 2, SeriesAt(8));
    }

    [Fact]
    public void AnotherSeriesBeginsAnEpochWithoutAnyGapInTheNodesOwnTime()
    {
        _lease.Granted(1, At(10), At(10.01), new(Voter, 1));
        var epoch = _lease.Reads.EpochAt(At(10.1));
        _lease.Granted(1, At(10.5), At(10.51), new(Voter, 1));
        Assert.Equal(epoch, _lease.Reads.EpochAt(At(10.6)));

        _lease.Granted(1, At(11), At(11.01), new(Voter, 2));
        Assert.Equal(epoch + 1, _lease.Reads.EpochAt(At(11.1)));

        _lease.Granted(1, At(11.5), At(11.51), new(Voter with { Incarnation = 2 }, 2)); // a restarted voter does not know what it has reported
        Assert.Equal(epoch + 2, _lease.Reads.EpochAt(At(11.6)));
    }

    [Fact]
    public void ALeaseEndsAtOnceWhenSoManyVotersHaveRefusedItForLongThatNoMajorityIsLeft()
    {
        _lease.Granted(1, At(10), At(10.01));
        _lease.Granted(2, At(10), At(10.01));

        _lease.Refused(1, silentFor: At(60), At(11));
        Assert.True(_lease.Holds(At(11)));

        _lease.Refused(2, silentFor: At(3), At(11)); // its last grant may still hold
        Assert.True(_lease.Holds(At(11)));

        _lease.Refused(2, silentFor: At(60), At(11));
        Assert.False(_lease.Holds(At(11)));
        Assert.Null(_lease.Reads.EpochAt(At(11)));
        Assert.Equal(At(1), _lease.Check(At(12)));

        _lease.Granted(2, At(12.5), At(12.51));
        Assert.True(_lease.Holds(At(12.6)));
    }

    [Fact]
    public void StateAt_BeforeTheGrantsWereRevoked_CountsThem()
    {
        _lease.Granted(1, At(10), At(10.01));
        _lease.Granted(2, At(10), At(10.01));
        _lease.Refused(1, silentFor: At(60), At(11));
        _lease.Refused(2, silentFor: At(60), At(11.5));

        Assert.Equal(new LeaseState(true, 3, 3), _lease.StateAt(At(10.9)));
        Assert.Equal(new LeaseState(true, 2, 3), _lease.StateAt(At(11.4)));
        Assert.Equal(new LeaseState(false, 1, 3), _lease.StateAt(At(11.5)));
    }

    [Fact]
    public void OneVoterCanVouchForAnotherOfThree()
    {
        _lease.Granted(1, At(10), At(10.01), new(Voter, 4));

        Assert.True(_lease.IsMajorityWith(new(Voter, 4), list: 0));
        Assert.False(_lease.IsMajorityWith(new(Voter, 3), list: 0)); // others may rely on a silence since then
        Assert.False(_lease.IsMajorityWith(new(Voter, 4), list: 1));
        Assert.False(_lease.IsMajorityWith(new(X, 4), list: 0));
    }

    private uint SeriesAt(double seconds) => _grantor.Answer(X, At(seconds), list: 0).Series;

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
