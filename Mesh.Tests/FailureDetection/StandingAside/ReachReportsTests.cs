using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Tests.FailureDetection;

public sealed class ReachReportsTests
{
    private static readonly NodeIdentity First = new("first", 1);
    private static readonly NodeIdentity Second = new("second", 1);

    [Fact]
    public void Create_TwoPeersCannotReachEachOther_BothAreCutOff() =>
        Assert.Equal((Reach.CutOff, Reach.CutOff), Report(ReplicaStatus.None, CannotReach(Second), CannotReach(First)));

    [Fact]
    public void Create_OnePeerCannotReachTheOther_OnlyTheOtherIsUnreached() =>
        Assert.Equal((Reach.Reached, Reach.Unreached), Report(ReplicaStatus.None, CannotReach(Second), ReplicaStatus.None));

    [Fact]
    public void Create_ThisReplicaAndAPeerCannotReachEachOther_NobodyIsCutOff() =>
        Assert.Equal((Reach.Unreached, Reach.Reached), Report(CannotReach(First), CannotReach(new("self", 1)), ReplicaStatus.None));

    [Fact]
    public void Create_ReporterHasALatePool_IgnoresItsReport() => Assert.Equal(
        (Reach.Reached, Reach.Reached),
        Report(ReplicaStatus.None, CannotReach(Second) with { Symptoms = ReplicaProblem.ThreadPoolStarved }, ReplicaStatus.None));

    [Fact]
    public void Create_PeerHasRestarted_IgnoresReportsAboutItsPredecessor() =>
        Assert.Equal((Reach.Reached, Reach.Reached), Report(ReplicaStatus.None, CannotReach(Second with { Incarnation = 2 }), ReplicaStatus.None));

    private static ReplicaStatus CannotReach(NodeIdentity peer) => new() { Unreached = [ReplicaStatus.GetHash(peer)] };

    private static (Reach First, Reach Second) Report(ReplicaStatus own, ReplicaStatus first, ReplicaStatus second)
    {
        var reports = ReachReports.Create(own, [new(First) { Status = first }, new(Second) { Status = second }]);
        return (reports.GetValueOrDefault(First), reports.GetValueOrDefault(Second));
    }
}
