using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>The faulty node must be obvious from the point of view of every node.</summary>
public sealed class NodeJudgementTests
{
    private readonly ClusterSnapshotBuilder _maker = new();

    [Fact]
    public void ANodeThatIsWellNeedsNoWords()
    {
        var picture = Of(Facts.Of("node1"), Facts.Answer("node2"), Facts.Answer("node3"));

        Assert.All(picture.Nodes, node => Assert.Equal((NodeCondition.Healthy, ""), (node.State, node.Why)));
        Assert.Empty(picture.Alarms);
    }

    [Fact]
    public void AKilledNodeIsSuspectToBothOthersAndTheyLostTheirConnections()
    {
        var picture = Of(
            Facts.Of("node1", suspects: Facts.Suspect(SuspicionCause.ConnectionLost, "node3")),
            Suspecting("node2", "node3", "connection-lost"));

        Assert.Equal(
            (NodeCondition.Suspect, "node1 and node2 lost their connections to it 4 s ago."),
            (Node(picture, 3).State, Node(picture, 3).Why));
        Assert.Equal([double.PositiveInfinity, 3], Node(picture, 3).Accusers.Select(accuser => accuser.Phi));
        Assert.Equal(double.PositiveInfinity, Node(picture, 3).Phi);
        Assert.Equal(NodeCondition.Healthy, Node(picture, 1).State);
        Assert.Equal(NodeCondition.Healthy, Node(picture, 2).State);
    }

    [Fact]
    public void AFrozenNodeHasToldNothing()
    {
        _maker.CreateQuery("node3", 3, Facts.Now - TimeSpan.FromSeconds(3));
        var members = Facts.Three();
        members[2] = members[2] with { Reachable = false };

        var picture = Of(
            Facts.Of("node1", members, Facts.Suspect(SuspicionCause.PingUnanswered, "node3")),
            Suspecting("node2", "node3", "ping-unanswered"));

        Assert.Equal(NodeCondition.Unreachable, Node(picture, 3).State);
        Mentions.All(Node(picture, 3).Why, "cannot reach", "node1 and node2", "no answer to a ping", "4 s ago", "not reported for 3 s");
        Assert.Equal(TimeSpan.FromSeconds(3), Node(picture, 3).SilentFor);
        Assert.Null(Node(picture, 3).Load);
    }

    [Fact]
    public void TheSideWithoutAMajoritySaysSoOfItselfAndDoesNotPutItDownToOthers()
    {
        var members = Facts.Three();
        (members[0], members[1]) = (members[0] with { Reachable = false }, members[1] with { Reachable = false });
        var suspects = Facts.Suspect(SuspicionCause.PhiAboveThreshold, "node1", "node2");

        var before = Of(Facts.Of("node3", members, suspects));
        var after = Of(Facts.Of("node3", members, suspects, new LeaseState(false, 1, 3)));

        Assert.Equal(NodeCondition.Suspect, Node(before, 3).State);
        Mentions.All(Node(before, 3).Why, "0 of 2", "without a quorum");
        Assert.DoesNotContain("lease", Node(before, 3).Why, StringComparison.Ordinal);
        Assert.Equal(NodeCondition.NoLease, Node(after, 3).State);
        Mentions.All(Node(after, 3).Why, "without a quorum", "no lease", "0 of 2", "stateful services are suspended");
        Assert.All(new[] { before, after }, picture =>
        {
            Assert.Equal(NodeCondition.Suspect, Node(picture, 1).State);
            Mentions.All(Node(picture, 1).Why, "Only node3", "heard nothing", "4 s ago", "node3", "cannot reach a quorum", "disconnected");
            var alarm = Assert.Single(picture.Alarms);
            Assert.Equal(("no-majority", "node3"), (alarm.Kind, alarm.Subject));
        });
    }

    [Fact]
    public void TheSideWithTheMajorityBlamesTheOneThatIsCutOff()
    {
        var picture = Of(
            Facts.Of("node1", suspects: Facts.Suspect(SuspicionCause.PhiAboveThreshold, "node3")),
            Suspecting("node2", "node3", "phi-above-threshold"));

        Mentions.All(Node(picture, 3).Why, "node1 and node2 heard nothing", "4 s ago");
        Assert.DoesNotContain("quorum", Node(picture, 3).Why, StringComparison.Ordinal);
        Assert.Equal([NodeCondition.Healthy, NodeCondition.Healthy, NodeCondition.Suspect], picture.Nodes.Select(node => node.State));
        Assert.Empty(picture.Alarms);
    }

    [Fact]
    public void AStarvedNodeIsAtFaultAndNotWhomItSuspects()
    {
        var starved = Suspecting("node2", "node1", "ping-unanswered") with { Doubt = 4, StarvedMs = 300 };

        var picture = Of(Facts.Of("node3"), starved, Facts.Answer("node1"));

        Assert.Equal(NodeCondition.Starved, Node(picture, 2).State);
        Mentions.All(Node(picture, 2).Why, "timeouts by 4", "delayed", "300 ms");
        Assert.Equal(NodeCondition.Healthy, Node(picture, 1).State);
        Mentions.All(Node(picture, 1).Why, "Only node2", "no answer to a ping", "4 s ago", "node2 is starved", "×4");
    }

    [Fact]
    public void Node_SuspectedByTwoStarvedNodes_IsSuspect()
    {
        var picture = Of(
            Facts.Of("node1", suspects: Facts.Suspect(SuspicionCause.PingUnanswered, "node3"), doubt: 3),
            Suspecting("node2", "node3", "ping-unanswered") with { Doubt = 3 });

        Assert.Equal(NodeCondition.Suspect, Node(picture, 3).State);
    }

    [Fact]
    public void Node_SuspectedByMoreNodesThanItsPeer_IsBlamed()
    {
        var picture = Of(
            Facts.Of("node1", suspects: Facts.Suspect(SuspicionCause.PingUnanswered, "node3")),
            Suspecting("node2", "node3", "ping-unanswered"),
            Suspecting("node3", "node2", "ping-unanswered"));

        Assert.Equal(NodeCondition.Healthy, Node(picture, 2).State);
        Mentions.All(Node(picture, 2).Why, "Only node3", "no answer to a ping", "4 s ago", "node3 is itself suspected", "2 nodes");
        Assert.Equal(NodeCondition.Suspect, Node(picture, 3).State);
    }

    [Fact]
    public void TwoThatLostEachOtherAreBothSuspect()
    {
        var picture = Of(
            Facts.Of("node1", suspects: Facts.Suspect(SuspicionCause.ConnectionLost, "node3")),
            Suspecting("node3", "node1", "connection-lost"),
            Facts.Answer("node2"));

        Assert.Equal([NodeCondition.Suspect, NodeCondition.Healthy, NodeCondition.Suspect], picture.Nodes.Select(node => node.State));
    }

    [Theory]
    [InlineData(MemberStatus.Joining, "Joining", "joining the cluster")]
    [InlineData(MemberStatus.Leaving, "Draining", "no new work")]
    [InlineData(MemberStatus.Down, "Unreachable", "marked as down")]
    public void MembershipSpeaksForThoseThatNobodySuspects(MemberStatus status, string state, string why)
    {
        var members = Facts.Three();
        members[2] = members[2] with { Status = status };

        var node = Node(Of(Facts.Of("node1", members)), 3);

        Assert.Equal(state, node.State.ToString());
        Mentions.All(node.Why, why);
    }

    [Fact]
    public void ANodeWithoutALeaseSaysHowManyVotersItHears()
    {
        var picture = Of(Facts.Of("node1"), Facts.Answer("node2") with { Lease = new(false, 1, 3) });

        Assert.Equal(NodeCondition.NoLease, Node(picture, 2).State);
        Mentions.All(Node(picture, 2).Why, "no lease", "0 of 2", "stateful services are suspended");
        Assert.DoesNotContain("quorum", Node(picture, 2).Why, StringComparison.Ordinal);
    }

    [Fact]
    public void ANodeThatIsNoMemberAnyMoreIsShownForAMinute()
    {
        var two = Facts.Three()[..2];
        var departed = DepartedMembers.None.Update([.. Facts.Three()], Facts.Now).Update([.. two], Facts.Now);

        var gone = Node(Of(Facts.Of("node1", two) with { Departed = departed }), 3);
        Assert.Equal((NodeCondition.Removed, "removed", "The node was marked as down 0 s ago."), (gone.State, gone.Status, gone.Why));

        var later = Facts.Of("node1", two) with { Now = Facts.Now + TimeSpan.FromSeconds(61), Departed = departed };
        Assert.Equal(2, Of(later).Nodes.Length);
    }

    private static HistoryAnswer Suspecting(string by, string node, string cause)
    {
        var well = Facts.Answer(by);
        return new(
            well.Start, well.Seconds, well.Doubt, well.StarvedMs, well.Draining, well.Lease,
            [new(node, true, 3, cause, 4)], well.Samples, well.Happenings, well.More);
    }

    private static NodeSnapshot Node(ClusterSnapshot picture, int number) => picture.Nodes.Single(node => node.Name == $"node{number}");

    private ClusterSnapshot Of(SnapshotFacts facts, params ImmutableArray<HistoryAnswer> answers)
    {
        foreach (var answer in answers)
        {
            var node = answer.Start.Split('#')[0];
            _maker.CreateQuery(node, 3, facts.Now);
            _maker.AddAnswer(node, answer, facts.Now, facts.Wall);
        }

        return _maker.Build(facts);
    }
}
