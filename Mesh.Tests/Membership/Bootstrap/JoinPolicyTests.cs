using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Tests.Support;
using Mesh.Transport;
using static Mesh.Tests.Membership.BootstrapRig;

namespace Mesh.Tests.Membership;

/// <summary>What node a answers to others. Unless a test sets something else, it is in a cluster with b.</summary>
public sealed class JoinPolicyTests
{
    private static readonly ClusterStatus Well = new(new ClusterId(7), true, 2);

    private static readonly JoiningNode Self = new(1, 1, "points-per-weight=256", List(3), "a", At('a'), 11);

    private static readonly JoiningNode Newcomer = Self with { Name = "w", Address = At('w'), Incarnation = 12 };

    [Fact]
    public void AMemberTellsOfItsCluster() => Assert.Equal((new InCluster(11, Well), null), Member().Answer(Newcomer));

    [Fact]
    public void ANodeInNoneTellsItsSeeds() => Assert.Equal((new InNone(Self.Seeds, null), null), Outside().Answer(Newcomer));

    [Fact]
    public void ANodeThatIsAboutToJoinIsCountedByNobodyElse() =>
        Assert.Null((Outside() with { IsCommitted = true }).Answer(Newcomer).Answer);

    [Fact]
    public void Answer_FounderIsNoMemberYet_KeepsTheOtherVotersFromForming()
    {
        var now = BootstrapState.Settle;
        var vote = new InNone(List(3), At('b'));
        var rival = Of("b", 3).Receive(At('c'), vote, TimeSpan.Zero).Receive(At('c'), vote, now);
        Assert.IsType<BootstrapDecision.Forms>(rival.Judge(now));

        var (answer, _) = (Outside() with { IsCommitted = true, IsFounder = true }).Answer(Newcomer);

        Assert.NotNull(answer);
        Assert.IsType<BootstrapDecision.Waits>(rival.Receive(At('a'), answer, now).Judge(now));
    }

    [Fact]
    public void Answer_FounderIsAMember_ReportsItsCluster() =>
        Assert.Equal(new InCluster(11, Well), (Member() with { IsFounder = true }).Answer(Newcomer).Answer);

    [Fact]
    public void EveryReasonIsToldAtOnceWithValueFoundAndWanted()
    {
        var odd = new JoiningNode(2, 3, "points-per-weight=128", List(2), "b", At('c'), 5);

        var refused = Assert.IsType<Refused>(Member().Answer(odd).Answer);

        Assert.True(refused.ByMember);
        Mentions.Each(
            refused.Reasons,
            ["data plane", "versions 2 to 3", "a at a:1", "1 to 1"],
            ["points-per-weight=128", "points-per-weight=256", "a at a:1"],
            ["mesh.node.seeds", "[a:1, b:1]", "[a:1, b:1, c:1]", "a at a:1"],
            ["mesh.node.name is b", "unique", "b at b:1"]);
    }

    [Fact]
    public void ARefusalByANodeInNoneSaysThatItIsNoCluster()
    {
        var refused = Assert.IsType<Refused>(Outside().Answer(Newcomer with { Name = "a" }).Answer);

        Assert.False(refused.ByMember);
        Mentions.Each(refused.Reasons, ["mesh.node.name is a", "unique", "a at a:1"]);
    }

    [Fact]
    public void ANodeWithAnotherDatabaseIsRefusedAndBothAreNamed()
    {
        var (own, other) = (new DatabaseId(Guid.NewGuid(), "shop at db1:5432"), new DatabaseId(Guid.NewGuid(), "shpo at db1:5432"));
        var policy = Member() with { Self = Self with { Database = own } };

        var refused = Assert.IsType<Refused>(policy.Answer(Newcomer with { Database = other }).Answer);

        Mentions.All(Assert.Single(refused.Reasons), "connection string", "shpo at db1:5432", "shop at db1:5432", "a at a:1", "empty");
        Assert.IsType<InCluster>(policy.Answer(Newcomer).Answer); // of 0.9.0, or without a store
        Assert.IsType<InCluster>(policy.Answer(Newcomer with { Database = own with { Name = "shop at replica:5432" } }).Answer);
        Assert.IsType<InCluster>(Member().Answer(Newcomer with { Database = other }).Answer);
    }

    [Fact]
    public void ADatabaseOfTheSameNameThatIsAnotherOneIsRefused()
    {
        var own = new DatabaseId(Guid.NewGuid(), "shop at localhost:5432");
        var policy = Member() with { Self = Self with { Database = own } };

        var refused = Assert.IsType<Refused>(policy.Answer(Newcomer with { Database = own with { Id = Guid.NewGuid() } }).Answer);

        Mentions.All(Assert.Single(refused.Reasons), "shop at localhost:5432", "not the same database", "a at a:1", "empty");
    }

    [Theory]
    [InlineData('w', "abc", false)]
    [InlineData('w', "cab", false)] // a worker forms no cluster, so that the order does not matter
    [InlineData('w', "ab", true)] // but it counts votes by its own list, like every node
    [InlineData('w', "abcd", true)]
    [InlineData('b', "abc", false)]
    [InlineData('b', "bac", true)]
    [InlineData('b', "ab", true)]
    [InlineData('c', "ab", true)] // a seed for the others, but not for itself
    [InlineData('d', "abcd", true)] // a seed only for itself
    public void VotersNameTheSameSeedsInTheSameOrderAndOthersInAny(char address, string seeds, bool refused)
    {
        var asker = Newcomer with { Address = At(address), Seeds = [.. seeds.Select(At)] };

        Assert.Equal(refused, Member().Answer(asker).Answer is Refused);
    }

    [Theory] // the numbers of the lists of the asker and of the one that it asks
    [InlineData(0L, 3L, false)] // it learns the newer one
    [InlineData(3L, 0L, false)] // and this one does
    [InlineData(3L, 3L, true)]
    [InlineData(0L, 0L, true)]
    public void Newcomer_WithAnOlderVoterList_GetsTheNewerList(long asker, long own, bool refused)
    {
        var policy = Member() with { Self = Self with { List = own } };

        var answer = policy.Answer(Newcomer with { List = asker, Seeds = List(2) }).Answer;

        Assert.Equal(refused, answer is Refused);
        Assert.Equal(own > 0 && !refused ? new VoterList(own, Self.Seeds) : null, (answer as InCluster)?.Voters);
    }

    [Fact]
    public void Answer_NodeOfMesh1_IsRefusedWithTheUpgradeGuide()
    {
        var policy = Member() with { Self = Self with { MinVersion = Wire.MinVersion, MaxVersion = Wire.MaxVersion } };

        var refused = Assert.IsType<Refused>(policy.Answer(Newcomer with { MinVersion = 1, MaxVersion = 5 }).Answer);

        Assert.Contains("docs/releases/2.0.0.md", Assert.Single(refused.Reasons), StringComparison.Ordinal);
    }

    [Fact]
    public void OfTwoThatWereRecoveredTheOneThatAsksIsToldWhatToDelete()
    {
        var policy = Member() with { Self = Self with { List = 1_000, Seeds = [At('a')] } };

        var refused = Assert.IsType<Refused>(policy.Answer(Newcomer with { List = 1_000, Seeds = [At('w')] }).Answer);

        Mentions.All(Assert.Single(refused.Reasons), "voters recover", VoterFile.Name, "mesh.node.directory");
    }

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(1, 9, false)]
    [InlineData(0, 1, false)]
    [InlineData(2, 2, true)]
    [InlineData(0, 0, true)]
    public void VersionsMustMeet(int min, int max, bool refused) => Assert.Equal(
        refused, Member().Answer(Newcomer with { MinVersion = (ushort)min, MaxVersion = (ushort)max }).Answer is Refused);

    [Fact]
    public void Newcomer_SameNameAndAddress_IsAcceptedAsARestart() =>
        Assert.IsType<InCluster>(Member().Answer(Newcomer with { Name = "b", Address = At('b') }).Answer);

    [Theory] // the member that has the name, as node a sees it
    [InlineData(MemberStatus.Up, true, false, true, false)] // healthy: no
    [InlineData(MemberStatus.Joining, true, false, true, false)]
    [InlineData(MemberStatus.Up, true, true, false, false)] // a suspicion may pass
    [InlineData(MemberStatus.Up, false, true, false, true)] // lost: it can be downed
    [InlineData(MemberStatus.Up, false, false, false, true)]
    [InlineData(MemberStatus.Down, false, true, false, false)] // already down
    [InlineData(MemberStatus.Leaving, true, false, false, false)] // releases its name soon
    public void ANameIsRefusedWhileItsHolderIsWellAndWaitedForOtherwise(
        MemberStatus status, bool reachable, bool suspect, bool refused, bool downed)
    {
        var holder = MemberAt("b", 'b') with { Status = status, Reachable = reachable };
        var gate = Member() with { Members = [MemberAt("a", 'a'), holder], IsSuspect = member => suspect && member.Name == "b" };

        var (answer, down) = gate.Answer(Newcomer with { Name = "b" });

        Assert.Equal(refused, answer is Refused);
        Assert.Equal(!refused, answer is Wait);
        Assert.Equal(downed ? holder.Address : null, down);
    }

    [Fact]
    public void AMemberThatReachesNoMajorityOfVotersDownsNobody()
    {
        var lost = MemberAt("b", 'b') with { Reachable = false };
        var gate = Member() with { Members = [MemberAt("a", 'a'), lost], Status = Well with { HasQuorum = false } };

        var (answer, down) = gate.Answer(Newcomer with { Name = "b" });

        Assert.IsType<Wait>(answer);
        Assert.Null(down);
    }

    [Theory] // own quorum, other's quorum, own id, other's id
    [InlineData(true, false, 2, 1, false)]
    [InlineData(false, true, 1, 2, true)]
    [InlineData(true, true, 1, 2, false)]
    [InlineData(true, true, 2, 1, true)]
    [InlineData(false, false, 1, 2, false)]
    [InlineData(false, false, 2, 1, true)]
    [InlineData(false, true, 1, 1, false)] // the same cluster
    public void OfTwoClustersTheOneWithoutAQuorumEndsElseTheOneOfTheLargerId(
        bool own, bool other, ulong ownId, ulong otherId, bool ends)
    {
        var (one, two) = (new ClusterStatus(new(ownId), own, own ? 2 : 1), new ClusterStatus(new(otherId), other, other ? 2 : 1));

        Assert.Equal(ends, ClusterMergePolicy.Judge(one, two) is not null);
        Assert.Equal(ownId != otherId && !ends, ClusterMergePolicy.Judge(two, one) is not null);
    }

    [Theory]
    [InlineData("Restaurant menu:1 order:2", null, true, typeof(Refused))]
    [InlineData("Restaurant order:2", null, false, typeof(Wait))]
    [InlineData("Restaurant order:2", "mall", true, typeof(InCluster))] // an intended mix
    [InlineData("Shop basket:3 order:2", null, true, typeof(InCluster))] // a rolling update that renames a service and a class
    [InlineData("Shop.Worker mail:4 order:1", null, true, typeof(InCluster))]
    [InlineData("Billing invoice:5", null, true, typeof(InCluster))]
    public void Answer_Applications_AdmitsUnlessTwoHaveDifferentClassesForAService(string application, string? name, bool isReachable, Type expected)
    {
        var shop = MemberAt("b", 'b') with
        {
            Reachable = isReachable,
            Roles = ["mesh-application:Shop", "mesh-class:cart:3", "mesh-class:order:1", "mesh-cluster:mall"],
        };
        var policy = Member() with { Members = [MemberAt("a", 'a'), shop] };

        Assert.IsType(expected, policy.Answer(Newcomer with { Application = application, ClusterName = name }).Answer);
    }

    [Theory]
    [InlineData("shop", null, "restaurant", true)]
    [InlineData(null, "shop", "restaurant", true)]
    [InlineData("shop", "shop", "shop", false)]
    [InlineData("shop", "shop", null, false)]
    [InlineData(null, null, "shop", false)]
    public void Answer_ClusterNames_RefusesOnlyADifferentName(string? own, string? ofOtherMember, string? ofNewcomer, bool isRefused)
    {
        var other = MemberAt("b", 'b') with { Roles = ofOtherMember is null ? [] : [NodeRoles.ClusterNamePrefix + ofOtherMember] };
        var policy = Member() with { Self = Self with { ClusterName = own }, Members = [MemberAt("a", 'a'), other] };

        var answer = policy.Answer(Newcomer with { ClusterName = ofNewcomer }).Answer;

        if (isRefused)
        {
            Mentions.Each(Assert.IsType<Refused>(answer).Reasons, ["mesh.cluster.name is restaurant", "must be shop"]);
        }
        else
        {
            Assert.IsType<InCluster>(answer);
        }
    }

    private static JoinPolicy Member() => new(Self, [MemberAt("a", 'a'), MemberAt("b", 'b')], Well, null, false, _ => false);

    private static JoinPolicy Outside() => new(Self, [], null, null, false, _ => false);

    private static MeshMember MemberAt(string name, char address)
    {
        var node = new UniqueAddress(new Address("akka.tcp", "mesh", $"{address}", 1), address);
        return new(name, node, MemberStatus.Up, true, [], [], 1, 2, true, "1");
    }
}
