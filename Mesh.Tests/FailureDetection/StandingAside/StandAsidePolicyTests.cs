using Mesh.FailureDetection;
using static Mesh.FailureDetection.ReplicaProblem;

namespace Mesh.Tests.FailureDetection;

public sealed class StandAsidePolicyTests
{
    private static readonly StandAsidePolicy Policy = new(TimeSpan.FromMilliseconds(500));
    private static readonly TimeSpan Now = TimeSpan.FromMinutes(1);
    private static readonly ReplicaProblem[] All = [ThreadPoolStarved, StoreLost, StoreSlow, PortUnreachable, Draining];
    private static readonly StoreCheckFacts Slow = new(StoreCheckState.Prompt) { Last = TimeSpan.FromSeconds(1), BeforeLast = TimeSpan.FromSeconds(1) };

    private static readonly PeerStatus Healthy = new(new("peer", 1)) { ConfirmedAt = Now };

    [Fact]
    public void Decide_OnlyThisReplicaHasAProblem_StandsAsideForThatProblem() =>
        Assert.All(All, problem => Assert.Equal(problem, Decide(Suffer(problem), None, Healthy)));

    [Fact]
    public void Decide_AllReplicasHaveTheProblem_NothingMoves() => Assert.All(All, problem =>
    {
        var peer = Healthy with { Status = new() { Problems = problem, Symptoms = problem } };
        Assert.Equal((None, None), (Decide(Suffer(problem), None, peer), Decide(Suffer(problem), problem, peer)));
    });

    [Fact]
    public void Decide_PeerHasOnlyASymptom_CountsOnlyToStayAside() => Assert.All(All.Except([Draining]), problem =>
    {
        var peer = Healthy with { Status = new() { Symptoms = problem } };
        Assert.Equal((None, problem), (Decide(Suffer(problem), None, peer), Decide(Suffer(problem), problem, peer)));
    });

    [Fact]
    public void Decide_PeerHasAnnouncedItsShutdown_CountsOnlyToStayAside() => Assert.All(All, problem =>
    {
        var peer = Healthy with { IsDraining = true };
        Assert.Equal((None, problem), (Decide(Suffer(problem), None, peer), Decide(Suffer(problem), problem, peer)));
    });

    [Theory]
    [InlineData(1.0, true, true)]
    [InlineData(1.1, false, true)]
    [InlineData(3.6, false, false)]
    public void Decide_PeerIsSilent_CountsLongerToStayAside(double seconds, bool begins, bool stays)
    {
        var (own, peer) = (Suffer(StoreLost), Healthy with { ConfirmedAt = Now - TimeSpan.FromSeconds(seconds) });

        Assert.Equal((begins, stays), (Decide(own, None, peer) == StoreLost, Decide(own, StoreLost, peer) == StoreLost));
    }

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(1, 0, 1)]
    [InlineData(1, 1, 0)]
    [InlineData(2, 1, 2)]
    [InlineData(2, 2, 0)]
    public void Decide_Starved_NeedsHalfOfTheReplicas(int healthy, int slow, int standIns)
    {
        PeerStatus[] peers = [.. Enumerable.Repeat(Healthy, healthy), .. Enumerable.Repeat(Healthy with { ConfirmedAt = null }, slow)];

        Assert.Equal(standIns, Policy.Decide(Suffer(ThreadPoolStarved), None, peers, Now).StandIns.Length);
    }

    [Fact]
    public void Decide_RecoveryHasBegun_StaysAsideForFiveSecondsButDoesNotBegin()
    {
        var recovering = Repeat(Suffer(StoreLost), checks: 19, health => health.Check(default, new(StoreCheckState.Prompt), []));
        var recovered = recovering.Check(default, new(StoreCheckState.Prompt), []);

        Assert.Equal((None, StoreLost), (Decide(recovering, None, Healthy), Decide(recovering, StoreLost, Healthy)));
        Assert.Equal(None, Decide(recovered, StoreLost, Healthy));
    }

    [Fact]
    public void Check_StoreIsLateWhileThePoolIsStarved_BlamesOnlyThePool() => Assert.Equal(
        ThreadPoolStarved,
        Repeat(default, checks: 40, health => health.Check(health.Pool.Check(hasProbeRun: false), new(StoreCheckState.Late), [])).Problems);

    [Fact]
    public void Check_StoreIsLateWhileCommitsSucceed_IsOnlyASymptom()
    {
        var health = Repeat(default, checks: 40, health => health.Check(default, new(StoreCheckState.LateWhileCommitting), []));

        Assert.Equal((None, StoreLost), (health.Problems, health.Symptoms));
    }

    [Fact]
    public void Decide_PoolStarvesDuringADrain_KeepsTheCause() =>
        Assert.Equal(Draining, Decide(Suffer(ThreadPoolStarved) with { IsDraining = true }, Draining, Healthy));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Check_OnePeerCannotReachThePort_IsAProblemIfItsPoolIsHealthy(bool isPoolHealthy)
    {
        var accuser = Healthy with { ReachOfThisNode = Reach.Unreached, Status = new() { Symptoms = isPoolHealthy ? None : ThreadPoolStarved } };

        var health = Repeat(default, checks: 8, health => health.Check(default, default, [accuser, Healthy, Healthy]));

        Assert.Equal(isPoolHealthy ? PortUnreachable : None, health.Problems);
    }

    [Theory]
    [InlineData(1, 1, 1)]
    [InlineData(1, 2, 0)]
    [InlineData(2, 3, 2)]
    [InlineData(2, 4, 0)]
    public void Decide_PortIsUnreachable_NeedsAThirdOfTheReplicas(int healthy, int unreached, int standIns)
    {
        PeerStatus[] peers =
        [
            .. Enumerable.Repeat(Healthy, healthy),
            .. Enumerable.Repeat(Healthy with { Status = new() { Symptoms = PortUnreachable } }, unreached),
            Healthy with { ConfirmedAt = null },
        ];

        Assert.Equal(standIns, Policy.Decide(Suffer(PortUnreachable), None, peers, Now).StandIns.Length);
    }

    [Theory]
    [InlineData(0, 1_000, 600, 1, true)]
    [InlineData(600, 600, 0, 1, true)]
    [InlineData(0, 0, 5_000, 1, false)]
    [InlineData(0, 5_000, 100, 1, false)]
    [InlineData(450, 450, 450, 1, false)]
    [InlineData(1_000, 1_000, 1_000, 4, false)]
    public void Check_StoreIsNotQuick_IsAProblemOnlyIfTwoChecksAreSlow(int beforeLast, int last, int running, int doubt, bool isProblem)
    {
        var store = new StoreCheckFacts(StoreCheckState.Prompt)
        {
            BeforeLast = TimeSpan.FromMilliseconds(beforeLast),
            Last = TimeSpan.FromMilliseconds(last),
            Running = TimeSpan.FromMilliseconds(running),
            Doubt = doubt,
        };

        var health = Repeat(default, checks: 40, health => health.Check(default, store, []));

        Assert.Equal((isProblem ? StoreSlow : None, StoreSlow), (health.Problems, health.Symptoms));
    }

    [Fact]
    public void Check_StoreIsSlowWhileThePoolIsStarved_BlamesOnlyThePool() => Assert.Equal(
        ThreadPoolStarved, Repeat(default, checks: 40, health => health.Check(health.Pool.Check(hasProbeRun: false), Slow, [])).Problems);

    [Fact]
    public void Decide_StoreIsSlowAndThePeerHasLostIt_NothingMoves()
    {
        var peer = Healthy with { Status = new() { Problems = StoreLost, Symptoms = StoreLost } };

        Assert.Equal((None, None), (Decide(Suffer(StoreSlow), None, peer), Decide(Suffer(StoreSlow), StoreSlow, peer)));
    }

    private static ReplicaProblem Decide(ReplicaHealth own, ReplicaProblem current, params PeerStatus[] peers) =>
        Policy.Decide(own, current, peers, Now).Cause;

    private static ReplicaHealth Suffer(ReplicaProblem problem) => Repeat(
        new() { IsDraining = problem == Draining },
        checks: 8,
        health => health.Check(
            health.Pool.Check(hasProbeRun: problem != ThreadPoolStarved),
            problem == StoreSlow ? Slow : new(problem == StoreLost ? StoreCheckState.Late : StoreCheckState.Prompt),
            [Healthy with { ReachOfThisNode = problem == PortUnreachable ? Reach.Unreached : Reach.Reached }]));

    private static ReplicaHealth Repeat(ReplicaHealth first, int checks, Func<ReplicaHealth, ReplicaHealth> check) =>
        Enumerable.Range(0, checks).Aggregate(first, (health, _) => check(health));
}
