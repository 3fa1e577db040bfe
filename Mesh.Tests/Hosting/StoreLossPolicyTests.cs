using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

/// <summary>Node a of three voters has lost the store of the service <c>account</c>.</summary>
public sealed class StoreLossPolicyTests
{
    private static readonly TimeSpan Long = StoreLossPolicy.LeaveAfter;

    [Theory]
    [InlineData(null, true, true)]
    [InlineData(null, false, true)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void HasNewCause_OnlyIfTheAffectedNodesChange_ReturnsTrue(bool? othersCouldWrite, bool othersCanWrite, bool expected)
    {
        var previous = othersCouldWrite is { } could ? new StoreFault("the connection was reset", could) : null;

        Assert.Equal(expected, StoreLossPolicy.HasNewCause(previous, new("the connection was refused", othersCanWrite)));
    }

    [Fact]
    public void ANodeThatAloneLostTheStoreLeavesAfterAWhile()
    {
        Assert.Equal(StoreLossStep.Wait, Judge([Storing("b"), Storing("c")], [Says("b", false), Says("c", false)], Long - TimeSpan.FromSeconds(1)));
        Assert.Equal(StoreLossStep.Leave, Judge([Storing("b"), Storing("c")], [Says("b", false), Says("c", false)], Long));
        Assert.Equal(StoreLossStep.Leave, Judge([Storing("b"), Storing("c")], [Says("b", false), Says("c", null)], Long)); // one that is frozen has no say
    }

    [Fact]
    public void Node_NoPeerCouldServeItsKeys_Stays()
    {
        Assert.Equal(StoreLossStep.Wait, Judge([Storing("b"), Storing("c")], [Says("b", true), Says("c", true)], Long));
        Assert.Equal(StoreLossStep.Wait, Judge([Storing("b"), Storing("c")], [Says("b", null), Says("c", null)], Long));
        Assert.Equal(StoreLossStep.Wait, Judge([Members.Of("b"), Members.Of("c")], [Says("b", false), Says("c", false)], Long));
    }

    [Fact]
    public void ANodeThatOnlyKnowsWhetherTheDatabaseAnswersDoesNotMakeItLeave() => Assert.Equal(
        StoreLossStep.Wait, Judge([Storing("b"), Storing("c")], [new("b", new(IsLost: false), null), new("c", new(IsLost: false), null)], Long));

    [Fact]
    public void SeveralLeaveIfAMajorityOfVotersCanWrite()
    {
        MeshMember[] workers = [Storing("b"), Storing("c"), Storing("d")];

        Assert.Equal(StoreLossStep.Leave, Judge(workers, [Says("b", false), Says("c", false), Says("d", true)], Long));
        Assert.Equal(StoreLossStep.Stay, Judge(workers, [Says("b", false), Says("c", true), Says("d", false)], Long));
    }

    [Fact]
    public void Node_LeavingWouldLoseTheQuorum_Stays()
    {
        Assert.Equal(StoreLossStep.Stay, Judge([Storing("b"), Storing("c") with { Reachable = false }], [Says("b", false)], Long));
        Assert.Equal(StoreLossStep.Stay, Judge([Storing("b"), Storing("c")], [Says("b", false), Says("c", true)], Long)); // c would leave, too
    }

    [Theory]
    [InlineData(true, nameof(StoreLossStep.Wait))]
    [InlineData(false, nameof(StoreLossStep.Leave))]
    public void Judge_ReplicaWithoutStoredServices_LeavesOnlyIfAnotherNodeCanWrite(bool isLostEverywhere, string expected)
    {
        var replica = Members.Of("a") with { Services = ["echo"], Roles = [NodeRoles.Replica] };

        Assert.Equal(expected, Judge([Members.Of("b")], [Says("b", isLostEverywhere)], Long, replica).ToString());
    }

    [Theory]
    [InlineData("", 0, "")]
    [InlineData("ac", 7, "ca")]
    [InlineData("acdefgh", 0, "cdef")]
    [InlineData("acdefgh", 1, "ghac")]
    public void SamplePeers_ConsecutiveChecks_AskFourPeersInTurn(string peers, int check, string expected) =>
        Assert.Equal(expected, string.Concat(StoreLossPolicy.SamplePeers("b", [.. peers.Select(letter => $"{letter}")], check)));

    private static StoreLossStep Judge(MeshMember[] others, ImmutableArray<NodeAnswer<StoreAnswer>> answers, TimeSpan aloneFor, MeshMember? self = null)
    {
        self ??= Storing("a");
        var view = new MeshView(1, self, [self, .. others], null, FrozenDictionary<string, ServiceView>.Empty);
        var voters = Quorum.Of(TestOptions.Of("mesh.node { hostname = a, port = 4053, seeds = [\"a:4053\", \"b:4053\", \"c:4053\"] }").Node);
        return StoreLossPolicy.Judge(new(view, voters, answers, aloneFor));
    }

    private static MeshMember Storing(string name) =>
        Members.Of(name) with { Services = ["account", "echo"], Roles = [NodeRoles.DurablePrefix + "account"] };

    private static NodeAnswer<StoreAnswer> Says(string node, bool? isLost) => new(node, isLost is { } lost ? new(lost, TakesWrites: !lost) : null, null);
}
