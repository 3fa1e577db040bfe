using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

[Fast]
public sealed class LeaseTests
{
    /// <summary>
    /// The voters, this node's port (voters have 5001 and up), when each granted ping was sent, and when the lease ends.
    /// </summary>
    public static TheoryData<int, int, double[], double?> Ends => new()
    {
        { 1, 5001, [], double.MaxValue }, // its own vote is enough
        { 1, 6000, [], null },
        { 1, 6000, [3], 7 },
        { 2, 5001, [0], null }, // its own grant adds nothing
        { 2, 5001, [0, 3], 7 },
        { 3, 5001, [], null },
        { 3, 5001, [0, 3], 7 },
        { 3, 5001, [0, 3, 2], 7 },
        { 3, 6000, [3], null },
        { 3, 6000, [3, 1], 5 },
        { 3, 6000, [3, 1, 2], 6 },
        { 4, 6000, [3, 1, 2], 5 },
        { 4, 6000, [3, 1, 2, 4], 6 },
        { 5, 6000, [1, 2, 3, 4, 5], 7 },
        { 5, 5003, [1, 2, 0, 4, 5], 8 },
    };

    [Theory]
    [MemberData(nameof(Ends))]
    public void Lease_NewestGrantsOfAQuorumExpire_Ends(int voters, int port, double[] sent, double? end)
    {
        var lease = LeaseOf(voters, port);
        for (var voter = 0; voter < sent.Length; voter++)
        {
            lease.Granted(voter, At(sent[voter]), At(sent[voter]));
        }

        var wanted = end switch { null => TimeSpan.MinValue, double.MaxValue => TimeSpan.MaxValue, { } at => At(at) };
        Assert.Equal(wanted, lease.End);
        if (end < double.MaxValue)
        {
            Assert.True(lease.Holds(wanted - TimeSpan.FromTicks(1)));
            Assert.False(lease.Holds(wanted));
        }
    }

    /// <summary>The voters, when the last granted ping was sent, the time, and when to look next, with an interval of 0.1 s.</summary>
    public static TheoryData<int, double?, double, double> Looks => new()
    {
        { 3, null, 5, 0.1 }, // it may be held at any time
        { 3, 3, 3, 1 }, // it ends at 7
        { 3, 3, 6.4, 0.6 },
        { 3, 3, 6.95, 0.1 },
        { 3, 3, 8, 0.1 },
        { 1, null, 5, 1 }, // it never ends
    };

    [Theory]
    [MemberData(nameof(Looks))]
    public void WhileItIsHeldItIsCheckedInTimeForItsEnd(int voters, double? sent, double now, double next)
    {
        var lease = LeaseOf(voters, 5001);
        if (sent is { } sentAt)
        {
            lease.Granted(1, At(sentAt), At(sentAt));
        }

        Assert.Equal(At(next), lease.NextCheckIn(At(now), At(0.1)));
    }

    [Fact]
    public void AnAnswerThatWasOvertakenChangesNothing()
    {
        var lease = LeaseOf(3, 5001);
        lease.Granted(1, At(10), At(10));
        lease.Granted(1, At(9), At(9));

        Assert.Equal(At(14), lease.End);
    }

    /// <summary>When the last ping that the second voter granted was sent, and when the lease ends after the first has said that it grants nothing.</summary>
    [Theory]
    [InlineData(2.0, 6.0)]
    [InlineData(null, 3.5)]
    public void WithoutAVoterItLastsAsLongAsTheGrantsOfTheOthers(double? sent, double end)
    {
        var lease = LeaseOf(3, 5001);
        lease.Granted(1, At(3), At(3)); // until 7
        if (sent is { } sentAt)
        {
            lease.Granted(2, At(sentAt), At(sentAt));
        }

        lease.Refused(1, silentFor: At(60), now: At(3.5));

        Assert.Equal(At(end), lease.End);
        Assert.Equal(new LeaseState(false, 1, 3), lease.StateAt(At(end)));
    }

    [Fact]
    public void StateAt_AsGrantsArriveAndExpire_CountsAnsweringVoters()
    {
        var lease = LeaseOf(3, 5001);
        Assert.Equal(new LeaseState(false, 1, 3), lease.StateAt(At(0)));
        lease.Granted(1, At(0), At(0));
        Assert.Equal(new LeaseState(true, 2, 3), lease.StateAt(At(3.9)));
        lease.Granted(2, At(3), At(3));
        Assert.Equal(new LeaseState(true, 2, 3), lease.StateAt(At(4)));
        Assert.Equal(new LeaseState(false, 1, 3), lease.StateAt(At(7)));
    }

    [Fact]
    public void SilentAt_VotersStopAnswering_ListsThemWithDurations()
    {
        var lease = LeaseOf(3, 5001);
        lease.Granted(1, At(0), At(0)); // for 4 s

        Assert.Equal([new SilentVoter(new("127.0.0.1", 5003), null)], lease.SilentAt(At(3)).AsEnumerable());
        Assert.Equal(
            [new(new("127.0.0.1", 5002), At(6)), new SilentVoter(new("127.0.0.1", 5003), null)], lease.SilentAt(At(10)).AsEnumerable());
        Assert.Empty(LeaseOf(1, 5001).SilentAt(At(10)));
    }

    [Fact]
    public void AVoterThatRevokesItsGrantIsSilentFromThenOnAndNotSinceTheStart()
    {
        var (lease, paused) = (LeaseOf(3, 5001), TimeSpan.FromSeconds(6));
        lease.Granted(1, At(100), At(100));
        lease.Refused(1, paused, At(101));
        lease.Refused(1, paused, At(102));
        lease.Refused(2, paused, At(102)); // it has never granted

        Assert.Equal([At(2), null], lease.SilentAt(At(103)).Select(voter => voter.For));
        lease.Granted(1, At(103), At(103));
        Assert.Equal([At(1), null], lease.SilentAt(At(108)).Select(voter => voter.For));
        lease.Refused(1, paused, At(200)); // that grant had ended long before
        Assert.Equal([At(93), null], lease.SilentAt(At(200)).Select(voter => voter.For));
    }

    [Fact]
    public void Changed_LeaseLostAndRegained_IsRaisedOnceForEach()
    {
        var lease = LeaseOf(3, 5001);
        var changes = new List<bool>();
        lease.Changed += changes.Add;

        Assert.Null(lease.Check(At(100))); // a node that is not Up waits for its first lease without a limit
        Assert.Empty(changes);
        lease.Granted(1, At(100), At(100));
        Assert.Null(lease.Check(At(101)));
        Assert.Null(lease.Check(At(103)));
        Assert.Equal([true], changes);
        Assert.Equal(At(0), lease.Check(At(104)));
        Assert.Equal(At(15), lease.Check(At(119)));
        Assert.Equal([true, false], changes);
        lease.Granted(2, At(119), At(119));
        Assert.Null(lease.Check(At(119)));
        Assert.Equal([true, false, true], changes);
    }

    [Fact]
    public void ANodeThatIsUpAndNeverHadOneLacksItSinceThen()
    {
        var lease = LeaseOf(3, 5001);
        var changes = new List<bool>();
        lease.Changed += changes.Add;

        Assert.Equal(At(0), lease.Check(At(100), since: At(100)));
        Assert.Equal(At(15), lease.Check(At(115), since: At(100)));
        Assert.Empty(changes); // a lease that was never held can't be lost
        lease.Granted(1, At(115), At(115));
        Assert.Null(lease.Check(At(115), since: At(100)));
        Assert.Equal(At(1), lease.Check(At(120), since: At(100)));
    }

    [Fact]
    public void SwitchedOffItHoldsAlways()
    {
        var lease = LeaseOf(3, 6000, isOn: false);

        Assert.Null(lease.Check(At(1_000_000)));
        Assert.True(lease.StateAt(At(1_000_000)).Holds);
    }

    private static Lease LeaseOf(int voters, int port, bool isOn = true)
    {
        var options = TestOptions.Of(VoterSeeds.Hocon(voters, port));
        return new Lease(Quorum.Of(options.Node), options.Lease, isOn);
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
