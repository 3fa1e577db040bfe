using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;
using static Mesh.Tests.Membership.BootstrapRig;

namespace Mesh.Tests.Membership;

/// <summary>The decision of a node that is in no cluster. Voters are a, b, c…; w is not one.</summary>
public sealed class BootstrapStateTests
{
    private static readonly ClusterId Old = new(1);
    private static readonly ClusterId New = new(2);
    private static readonly TimeSpan Settled = BootstrapState.Settle;

    [Theory] // the node, the number of voters, who answers "in none", and for how many seconds it has heard them
    [InlineData("a", 3, "bc", 0, true)] // all there: immediately
    [InlineData("a", 3, "b", 0, false)] // c may still be starting
    [InlineData("a", 3, "b", 2, true)]
    [InlineData("a", 3, "", 60, false)] // cut off: for ever
    [InlineData("b", 3, "c", 2, true)] // the first is absent
    [InlineData("b", 3, "ac", 60, false)] // the lowest one forms the cluster
    [InlineData("c", 3, "b", 60, false)]
    [InlineData("a", 2, "", 60, false)]
    [InlineData("a", 2, "b", 0, true)]
    [InlineData("a", 5, "b", 60, false)]
    [InlineData("a", 5, "be", 2, true)]
    [InlineData("c", 5, "de", 2, true)]
    [InlineData("w", 3, "abc", 60, false)] // a node that is no voter never forms a cluster
    public void TheLowestOfAMajorityOfVotersForms(string self, int voters, string willing, int seconds, bool forms)
    {
        var formation = Of(self, voters);
        var now = TimeSpan.Zero;
        for (; now <= TimeSpan.FromSeconds(seconds); now += TimeSpan.FromMilliseconds(500))
        {
            formation = Hear(formation, willing, new InNone(List(voters), At(willing.Append(self[0]).Where(one => one != 'w').Min())), now);
        }

        Assert.Equal(forms, formation.Judge(TimeSpan.FromSeconds(seconds)) is BootstrapDecision.Forms);
    }

    [Fact]
    public void AMajorityThatJustCameAboutWaitsForLowerVotersHoweverLongItTook()
    {
        var minute = TimeSpan.FromMinutes(1);
        var formation = Of("b", 3).Receive(At('c'), new InNone(List(3), At('b')), minute);

        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(minute));

        formation = formation.Receive(At('a'), new InNone(List(3), null), minute);
        Assert.IsType<BootstrapDecision.Forms>(formation.Judge(minute)); // it has two votes of three, which were given before
    }

    [Fact]
    public void AVoterKeepsItsWordForLongerThanItCounts()
    {
        var formation = Of("c", 3).Receive(At('b'), new InNone(List(3), null), TimeSpan.Zero);
        Assert.Equal(At('b'), formation.VoteAt(TimeSpan.Zero));

        formation = formation.Receive(At('a'), new InNone(List(3), null), BootstrapState.VoteFor / 2);
        Assert.Equal(At('b'), formation.VoteAt(BootstrapState.VoteFor / 2));
        Assert.True(BootstrapState.VoteFor > BootstrapState.Fresh);
        Assert.Equal(At('a'), formation.WithVote(BootstrapState.VoteFor).VoteAt(BootstrapState.VoteFor));
    }

    [Fact]
    public void ALoneVoterAndAWorkerGiveNoWord()
    {
        Assert.Null(Of("a", 3).WithVote(Settled).VoteAt(Settled));
        Assert.Null(Hear(Of("w", 3), "abc", new InNone(List(3), null), TimeSpan.Zero).VoteAt(TimeSpan.Zero));
    }

    [Theory] // of five voters, all of which a can see: the nodes for which b, c, d and e vote
    [InlineData("aaaa", true)]
    [InlineData("aacc", true)]
    [InlineData("bbcc", false)]
    [InlineData("abcc", false)]
    public void OnlyAMajorityOfWordsForms(string words, bool forms)
    {
        var formation = Of("a", 5);
        foreach (var (voter, word) in "bcde".Zip(words))
        {
            formation = formation.Receive(At(voter), new InNone(List(5), At(word)), TimeSpan.Zero);
        }

        Assert.Equal(forms, formation.Judge(TimeSpan.Zero) is BootstrapDecision.Forms);
    }

    [Fact]
    public void AClusterThatNobodyIsUpInYetIsJoinedByWhoeverFindsIt() => Assert.Equal(
        new BootstrapDecision.Joins(At('b'), Old),
        Of("a", 5).Receive(At('b'), new InCluster(1, new(Old, false, 1, IsForming: true)), TimeSpan.Zero).Judge(TimeSpan.Zero));

    [Fact]
    public void Judge_VotesOfAFounderHaveExpired_KeepsForming()
    {
        var founder = Hear(Of("a", 3), "bc", new InNone(List(3), At('a')), TimeSpan.Zero).Commit(New, TimeSpan.Zero, forms: true);
        var later = 2 * BootstrapState.VoteFor;

        Assert.IsType<BootstrapDecision.Forms>(founder.Judge(later));
        Assert.IsType<BootstrapDecision.Forms>(founder.Receive(At('b'), new InCluster(1, new(Old, true, 2)), later).Judge(later));
        Assert.IsType<BootstrapDecision.GivesUp>(founder.Judge(founder.Rules.Options.GiveUpAfter));
    }

    [Theory]
    [InlineData(20, 10)]
    [InlineData(600, 10)]
    [InlineData(8, 4)]
    public void Judge_JoinedClusterIsSilent_WaitsBeforeItVotesOrForms(int giveUpSeconds, int waitSeconds)
    {
        var options = Options(alone: false) with { GiveUpAfter = TimeSpan.FromSeconds(giveUpSeconds) };
        var joiner = new BootstrapState(new(At('a'), List(3), options), TimeSpan.Zero).Commit(Old, TimeSpan.Zero).Withdraw();
        var (beforeEnd, end) = (TimeSpan.FromSeconds(waitSeconds - 0.1), TimeSpan.FromSeconds(waitSeconds));

        joiner = Hear(joiner, "bc", new InNone(List(3), At('a')), beforeEnd);

        Assert.Null(joiner.VoteAt(beforeEnd));
        Assert.IsType<BootstrapDecision.Waits>(joiner.Judge(beforeEnd));
        Assert.Equal(At('a'), joiner.WithVote(end).VoteAt(end));
        Assert.IsType<BootstrapDecision.Forms>(joiner.Judge(end));
    }

    [Fact]
    public void AnAnswerCountsForAsLongAsItIsFresh()
    {
        var formation = Hear(Of("a", 3), "bc", new InNone(List(3), At('a')), TimeSpan.Zero);

        Assert.IsType<BootstrapDecision.Forms>(formation.Judge(BootstrapState.Fresh));
        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(BootstrapState.Fresh + TimeSpan.FromMilliseconds(1)));
    }

    [Theory]
    [InlineData("b:1,a:1,c:1")] // in another order
    [InlineData("a:1,b:1")]
    [InlineData("a:1,b:1,d:1")]
    public void AVoterWithAnotherSeedListIsNotCounted(string seeds)
    {
        ImmutableArray<HostPort> other = [.. seeds.Split(',').Select(seed => At(seed[0]))];
        var formation = Hear(Of("a", 3), "bc", new InNone(other, At('a')), TimeSpan.Zero);

        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(Settled));
    }

    [Theory] // the node, the number of voters, whether the cluster has a quorum, and its visible voters
    [InlineData("a", 3, true, 2, true)]
    [InlineData("w", 3, true, 2, true)]
    [InlineData("a", 3, false, 1, true)] // with this voter it has two of three
    [InlineData("a", 3, false, 0, false)]
    [InlineData("w", 3, false, 1, false)] // a worker does not count for the quorum
    [InlineData("a", 5, false, 1, false)]
    [InlineData("a", 5, false, 2, true)]
    [InlineData("a", 1, false, 0, true)] // the only seed returns to its survivors
    public void AClusterIsJoinedIfItHasAQuorumOrHasItWithThisNode(
        string self, int voters, bool hasQuorum, int inSight, bool joins)
    {
        var standing = new ClusterStatus(Old, hasQuorum, inSight);

        Assert.All(
            new BootstrapMessage[] { new InCluster(1, standing), new ClusterAnnouncement(1, standing) },
            word => Assert.Equal(
                joins,
                Of(self, voters).Receive(At('x'), word, TimeSpan.Zero).Judge(TimeSpan.Zero) == new BootstrapDecision.Joins(At('x'), Old)));
    }

    [Fact]
    public void AClusterIsJoinedEvenWhileAMajorityIsInNone()
    {
        var formation = Hear(Of("a", 5), "bcd", new InNone(List(5), At('a')), TimeSpan.Zero)
            .Receive(At('e'), new InCluster(1, new(Old, true, 3)), TimeSpan.Zero);

        Assert.Equal(new BootstrapDecision.Joins(At('e'), Old), formation.Judge(Settled));
    }

    [Fact]
    public void SurvivorsThatCanNotBeJoinedDoNotKeepAMajorityFromForming()
    {
        var formation = Hear(Of("a", 5), "bcd", new InNone(List(5), At('a')), TimeSpan.Zero)
            .Receive(At('e'), new InCluster(1, new(Old, false, 1)), TimeSpan.Zero);

        Assert.IsType<BootstrapDecision.Forms>(formation.Judge(TimeSpan.Zero));
    }

    [Fact]
    public void OfTwoClustersTheOneWithAQuorumIsJoinedElseTheLargerElseThatOfTheLowerId()
    {
        Assert.Equal(New, Chosen(new(Old, false, 2), new(New, true, 2)));
        Assert.Equal(New, Chosen(new(Old, false, 1), new(New, false, 2)));
        Assert.Equal(Old, Chosen(new(Old, true, 2), new(New, true, 2)));
        Assert.Equal(Old, Chosen(new(New, true, 2), new(Old, true, 2)));

        static ClusterId Chosen(ClusterStatus one, ClusterStatus other) => Assert.IsType<BootstrapDecision.Joins>(Of("a", 3)
            .Receive(At('b'), new InCluster(1, one), TimeSpan.Zero)
            .Receive(At('c'), new InCluster(1, other), TimeSpan.Zero)
            .Judge(TimeSpan.Zero)).Cluster;
    }

    [Theory] // alone = on, and the seconds since the start
    [InlineData(true, 0, true)]
    [InlineData(false, 0, false)]
    [InlineData(false, 4.9, false)]
    [InlineData(false, 5, true)]
    public void ASoleSeedListensBeforeItForms(bool alone, double seconds, bool forms) => Assert.Equal(
        forms, Of("a", 1, alone).Judge(TimeSpan.FromSeconds(seconds)) is BootstrapDecision.Forms);

    [Theory] // alone = on, and the seconds since the search began
    [InlineData(true, 4.9, false)]
    [InlineData(true, 5, true)]
    [InlineData(false, 4.9, false)]
    [InlineData(false, 5, true)]
    public void ASoleSeedThatMembersOfAClusterLookForWaitsForTheirCall(bool alone, double seconds, bool forms)
    {
        var sought = TimeSpan.FromSeconds(60);
        var formation = Of("a", 1, alone).WithLastDialledAt(sought);

        Assert.Equal(forms, formation.Judge(sought + TimeSpan.FromSeconds(seconds)) is BootstrapDecision.Forms);
    }

    [Fact]
    public void ASoleSeedFormsNoClusterBesideTheOneThatMayStillLetItIn()
    {
        var second = TimeSpan.FromSeconds(1);
        var formation = Of("a", 1).Receive(At('c'), new ClusterAnnouncement(1, new(Old, false, 0)), second).Commit(Old, second);

        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(second * 20.9));
        Assert.IsType<BootstrapDecision.GivesUp>(formation.Judge(second * 21));
        Assert.IsType<BootstrapDecision.Forms>(Of("a", 1).Commit(New, second * 5, forms: true).Judge(second * 6));
    }

    [Fact]
    public void AloneMeansNothingToOneOfSeveralSeeds() =>
        Assert.IsType<BootstrapDecision.Waits>(Of("a", 3, alone: true).Judge(TimeSpan.FromMinutes(1)));

    [Theory] // which voters of how many refuse, and whether they are members
    [InlineData(3, "b", true, true)] // the refusal of a cluster is final
    [InlineData(3, "b", false, false)] // it may be the wrong one itself
    [InlineData(3, "bc", false, true)] // this node is the wrong one
    [InlineData(2, "b", false, true)] // they can never reach a majority
    [InlineData(5, "bc", false, false)]
    [InlineData(5, "bcd", false, true)]
    public void ARefusalIsFinalWhenAClusterOrTooManyVotersSaySo(int voters, string refusing, bool byMember, bool final)
    {
        var formation = Hear(Of("a", voters), refusing, new Refused(byMember, ["x is 1; it must be 2."]), TimeSpan.Zero);

        var verdict = formation.Judge(TimeSpan.Zero);

        Assert.Equal(final, verdict is BootstrapDecision.IsRefused { Reasons: ["x is 1; it must be 2."] });
    }

    [Fact]
    public void OneOddVoterDoesNotKeepTheOthersFromForming()
    {
        var formation = Of("b", 3)
            .Receive(At('a'), new Refused(false, ["odd"]), TimeSpan.Zero)
            .Receive(At('c'), new InNone(List(3), At('b')), TimeSpan.Zero);

        Assert.IsType<BootstrapDecision.Forms>(formation.Judge(TimeSpan.Zero));
    }

    [Fact]
    public void ANodeThatIsToWaitForItsNameJoinsNobodyMeanwhile()
    {
        var formation = Of("w", 3)
            .Receive(At('a'), new InCluster(1, new(Old, true, 3)), TimeSpan.Zero)
            .Receive(At('b'), new Wait("the name is held"), TimeSpan.Zero);

        Assert.Equal(new BootstrapDecision.Waits("the name is held"), formation.Judge(TimeSpan.Zero));
    }

    [Fact]
    public void Overdue_NodeWasPausedWhileJoining_ExcludesThePause()
    {
        var second = TimeSpan.FromSeconds(1);
        var formation = Of("a", 3).Commit(Old, second).ExcludePause(second * 45);

        Assert.Null(formation.Overdue(second * 65.9));
        Assert.NotNull(formation.Overdue(second * 66));
    }

    [Fact]
    public void WhatNeverComesAboutIsGivenUpCountedFromTheFirstAttempt()
    {
        var second = TimeSpan.FromSeconds(1);
        var formation = Of("a", 3).Commit(Old, second).Commit(Old, second * 15);

        Assert.Null(formation.Overdue(second * 20.9));
        Assert.NotNull(formation.Overdue(second * 21));
        Assert.IsType<BootstrapDecision.GivesUp>(formation.Judge(second * 21));
        Assert.Null(Of("a", 3).Overdue(second * 3_600)); // a node that waits may wait for ever
    }

    [Fact]
    public void AClusterThatFallsSilentWhileItIsJoinedIsGivenUpToo()
    {
        var second = TimeSpan.FromSeconds(1);
        var formation = Of("a", 3)
            .Receive(At('c'), new InCluster(1, new(Old, true, 2)), TimeSpan.Zero)
            .Commit(Old, TimeSpan.Zero);

        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(second * 3));
        formation = formation.Withdraw();

        Assert.False(formation.IsCommitted); // others may rely on it meanwhile
        Assert.IsType<BootstrapDecision.Waits>(formation.Judge(second * 19.9));
        Assert.IsType<BootstrapDecision.GivesUp>(formation.Judge(second * 20));
        Assert.IsType<BootstrapDecision.GivesUp>(formation.Commit(Old, second * 15).Judge(second * 20)); // committing again does not restart the time
        Assert.Null(formation.Commit(New, second * 15).Overdue(second * 34.9)); // another cluster has its own time
    }

    [Fact]
    public void WithoutTheGuardAVoterThatHearsNobodyFormsByItself()
    {
        var rules = new BootstrapRules(At('a'), List(3), Options(false), Guarded: false);

        Assert.IsType<BootstrapDecision.Forms>(new BootstrapState(rules, TimeSpan.Zero).Judge(Settled));
        Assert.IsType<BootstrapDecision.Forms>(new BootstrapState(rules with { Voters = List(1) }, TimeSpan.Zero).Judge(TimeSpan.Zero));
        Assert.IsType<BootstrapDecision.Waits>(Of("a", 3).Judge(Settled));
    }

    [Fact]
    public void StrangersThatCallFillNoMemoryAndKeepNoVoterOut()
    {
        var formation = Of("a", 3);
        for (var port = 1; port <= 1_000; port++)
        {
            formation = formation.Receive(new HostPort("stranger", port), new ClusterAnnouncement(1, new(Old, false, 0)), TimeSpan.Zero);
        }

        Assert.IsType<BootstrapDecision.Forms>(Hear(formation, "bc", new InNone(List(3), At('a')), TimeSpan.Zero).Judge(TimeSpan.Zero));
    }
}
