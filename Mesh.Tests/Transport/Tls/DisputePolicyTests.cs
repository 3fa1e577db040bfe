using Mesh.Administration;
using Mesh.Identity;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class DisputePolicyTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset YearsAhead = Now.AddYears(10);
    private static readonly ValidityPeriod Good = new(Now.AddDays(-1), Now.AddDays(90));
    private static readonly ValidityPeriod Ended = new(Now.AddDays(-90), Now.AddMinutes(-1));
    private static readonly ValidityPeriod NotYet = new(Now.AddMinutes(5), Now.AddDays(90));
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Soon = DisputePolicy.LeaveAfter(Lease);
    private static readonly TimeSpan Late = DisputePolicy.ActAfter(Lease);

    [Fact]
    public void ANodeWhoseCertificateHasEndedLeavesWhenItIsRefused()
    {
        var facts = Facts(Now, own: Ended, others: Now);

        Assert.Equal(new(DisputeFault.OwnCertificate, DisputeStep.Leave), DisputePolicy.Judge(Refused, facts));
        Assert.Equal(DisputeStep.Wait, DisputePolicy.Judge(Refused, facts with { LastedFor = Soon - TimeSpan.FromSeconds(1) }).Step);
    }

    [Fact]
    public void Node_LeavingWouldLoseTheQuorum_Stays() => Assert.Equal(
        new(DisputeFault.OwnCertificate, DisputeStep.Wait),
        DisputePolicy.Judge(Refused, Facts(Now, own: Ended, others: Now) with { OthersSuffice = false, LastedFor = Late }));

    [Fact]
    public void ANodeThatRefusesAnEndedCertificateWaitsForTheOtherToLeaveAndThenRemovesIt()
    {
        var facts = Facts(Now, own: Good, others: Now);

        Assert.Equal(new(DisputeFault.PeersCertificate, DisputeStep.Wait), DisputePolicy.Judge(Refuses(Ended), facts));
        Assert.Equal(DisputeStep.RemovePeer, DisputePolicy.Judge(Refuses(Ended), facts with { LastedFor = Late }).Step);
    }

    [Fact]
    public void WhereNoMajorityWouldBeLeftTheNewcomerLeavesInstead()
    {
        var facts = Facts(Now, own: Good, others: Now) with { SufficesWithoutPeer = false, LastedFor = Late };

        Assert.Equal(DisputeStep.Leave, DisputePolicy.Judge(Refuses(Ended), facts with { JoinedLast = true }).Step);
        Assert.Equal(DisputeStep.Wait, DisputePolicy.Judge(Refuses(Ended), facts).Step);
    }

    [Theory]
    [InlineData(10 * 365)] // every certificate has expired by then
    [InlineData(-10)] // new certificates are not valid yet
    public void ANodeWhoseClockIsWrongLeaves(int daysOff)
    {
        var peers = new ValidityPeriod(Now.AddMinutes(-5), Now.AddDays(90));

        Assert.Equal(
            new(DisputeFault.OwnClock, DisputeStep.Leave),
            DisputePolicy.Judge(Refuses(peers), Facts(Now.AddDays(daysOff), own: Good, others: Now)));
    }

    [Fact]
    public void Node_RefusedByAPeerWithAWrongClock_StaysUnlessItJoinedLast()
    {
        var facts = Facts(Now, own: Good, others: [Now, YearsAhead]) with { LastedFor = Late };

        Assert.Equal(new(DisputeFault.Unknown, DisputeStep.Wait), DisputePolicy.Judge(Refused, facts));
        Assert.Equal(DisputeStep.Leave, DisputePolicy.Judge(Refused, facts with { JoinedLast = true }).Step);
    }

    [Fact]
    public void OfTwoThatNobodyCanJudgeTheNewcomerLeavesAndOnlyInTheEnd()
    {
        var facts = Facts(Now, own: Good) with { JoinedLast = true, LastedFor = Late }; // no other node reports its time

        foreach (var dispute in new[] { Refuses(NotYet), Refuses(period: null) })
        {
            Assert.Equal(new(DisputeFault.Unknown, DisputeStep.Leave), DisputePolicy.Judge(dispute, facts));
            Assert.Equal(DisputeStep.Wait, DisputePolicy.Judge(dispute, facts with { LastedFor = Soon }).Step);
            Assert.Equal(DisputeStep.Wait, DisputePolicy.Judge(dispute, facts with { JoinedLast = false }).Step);
        }
    }

    [Fact]
    public void TheClusterIsToldThatTheyCantReachEachOtherOnlyAfterAllThat() =>
        Assert.True(Soon < Late && Late < DisputePolicy.ToleratedFor(Lease));

    private static CertificateDispute Refused => new(new("akka.ssl.tcp", "mesh", "peer", 4053), null, null, default, default);

    private static CertificateDispute Refuses(ValidityPeriod? period) => Refused with { Fault = "it is not good", Period = period };

    private static DisputeFacts Facts(DateTimeOffset now, ValidityPeriod own, params DateTimeOffset[] others) =>
        new(Soon, now, [.. others], own)
        {
            Lease = Lease,
            OthersSuffice = true,
            SufficesWithoutPeer = true,
            JoinedLast = false,
        };
}
