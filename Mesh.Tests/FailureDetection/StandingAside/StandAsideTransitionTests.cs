using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Tests.Support;
using static Mesh.FailureDetection.ReplicaProblem;

namespace Mesh.Tests.FailureDetection;

public sealed class StandAsideTransitionTests
{
    private const int ChecksUntilProblem = 8;
    private const ulong HeldKey = 7;

    private static readonly StandAsidePolicy Policy = new(TimeSpan.FromMilliseconds(500));
    private static readonly MeshMember[] Others = [Members.Of("a") with { Services = ["cart"] }, Members.Of("b") with { Services = ["stock"] }];

    private readonly PublishedStandAside _published = new();
    private StandAsideTransition _transition = new(Policy, IsEnabled: true);
    private StandAsideState _state = new();
    private PeerStatus[] _peers = [new(Others[0].Identity)];
    private TimeSpan _now;
    private bool _canListAllKeys = true;

    [Fact]
    public void Apply_ProblemHasLasted_GivesUpTheServicesOfItsStandIns()
    {
        Assert.False(Check(StoreCheckState.Late, times: ChecksUntilProblem - 1).State.StandsAside);

        var step = Check(StoreCheckState.Late);

        Assert.Equal((StandAsidePhase.Aside, StoreLost), (step.State.Phase, step.Status!.AsideBecause));
        Assert.Equal(["cart"], step.State.Services);
        Assert.True(step is { ListsHeldKeys: true, WakesRequests: true, ReroutesRequests: true });
        Assert.True(Check(StoreCheckState.Late) is { WakesRequests: false, ReroutesRequests: true });
    }

    [Fact]
    public void Apply_Disabled_OnlyReportsTheProblem()
    {
        _transition = _transition with { IsEnabled = false };

        var status = LoseStore().Status!;

        Assert.Equal((None, StoreLost), (status.AsideBecause, status.Problems));
    }

    [Fact]
    public void Apply_StoreIsLostForFiveSeconds_HoldsNoKeys()
    {
        Assert.True(Check(StoreCheckState.Late, times: 19).ListsHeldKeys);
        Assert.False(Check(StoreCheckState.Late).ListsHeldKeys);
    }

    [Fact]
    public void Apply_StandInsDisappear_ReturnsAtTheSecondCheck()
    {
        LoseStore();
        _peers = [];

        Assert.Equal(StandAsidePhase.AboutToReturn, Check(StoreCheckState.Late).State.Phase);
        Assert.True(Check(StoreCheckState.Late) is { State: { Phase: StandAsidePhase.Serving, Return: null }, WakesRequests: true });
    }

    [Fact]
    public void Apply_ExitsWithAFault_TakesNoKeysBack()
    {
        LoseStore();
        _peers = [];

        Assert.Equal(StandAsidePhase.Aside, Check(times: 40, isExiting: true).State.Phase);
    }

    [Fact]
    public void Apply_PeersConfirmTheReturn_WakesTheRequests()
    {
        LoseStore();
        Assert.NotNull(Check(times: 21).State.Return);

        _peers = [_peers[0] with { Seen = _published.Status.Number - 1 }];
        Assert.NotNull(Apply(new StandAsideEvent.PeerChanged()).State.Return);
        _peers = [_peers[0] with { Seen = _published.Status.Number }];
        Assert.True(Apply(new StandAsideEvent.PeerChanged()) is { State.Return: null, WakesRequests: true, Status: null });
    }

    [Fact]
    public void Apply_NoPeerConfirmsTheReturn_WaitsForTheReportDelay()
    {
        LoseStore();
        Check(times: 21);

        Assert.NotNull(Check(times: 6).State.Return);
        Assert.True(Check() is { State.Return: null, WakesRequests: true });
    }

    [Theory]
    [InlineData(false, true, false)]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    public void Apply_Draining_GivesUpAfterTheHooksIfAllKeysCanBeListed(bool mayGiveUp, bool canListAllKeys, bool givesUp)
    {
        _canListAllKeys = canListAllKeys;

        var state = Apply(new StandAsideEvent.Draining(mayGiveUp)).State;

        Assert.Equal((givesUp ? StandAsidePhase.Aside : StandAsidePhase.Offering, mayGiveUp), (state.Phase, state.MayDrainStopKeys));
        Assert.False(Check().ReroutesRequests);
    }

    [Fact]
    public void Apply_PeerStandsAsideAndReturns_ListsTheHeldKeysOnceForEachChange()
    {
        foreach (var cause in new[] { StoreLost, None })
        {
            _peers = [_peers[0] with { Status = new() { AsideBecause = cause } }];

            Assert.True(Apply(new StandAsideEvent.PeerChanged()).ListsHeldKeys);
            Assert.Null(Apply(new StandAsideEvent.PeerChanged()).Status);
        }
    }

    [Fact]
    public void Apply_RandomEvents_KeepsTheInvariantsAndRecovers()
    {
        var phases = new HashSet<StandAsidePhase>();
        Assert.All(Enumerable.Range(1, 100), seed => new StandAsideTransitionTests().RunRandomEvents(new Random(seed), phases));
        Assert.Equal(Enum.GetValues<StandAsidePhase>(), phases.Order());
    }

    private void RunRandomEvents(Random random, HashSet<StandAsidePhase> phases)
    {
        ReplicaProblem[] problems = [None, None, None, ThreadPoolStarved, StoreLost, PortUnreachable, Draining];
        for (var period = 0; period < 20; period++)
        {
            var own = problems[random.Next(problems.Length - (period < 15 ? 1 : 0))];
            _canListAllKeys = random.Next(2) == 0;
            _peers = [.. Others.Take(random.Next(3)).Select(member => CreatePeer(member, problems[random.Next(problems.Length)], own))];
            for (var events = random.Next(30); events > 0; events--)
            {
                var store = own == StoreLost ? StoreCheckState.Late : StoreCheckState.Prompt;
                var step = random.Next(4) switch
                {
                    0 => Apply(new StandAsideEvent.PeerChanged()),
                    1 when own == Draining => Apply(new StandAsideEvent.Draining(MayGiveUp: random.Next(4) == 0)),
                    _ => Check(store, hasProbeRun: own != ThreadPoolStarved),
                };
                phases.Add(step.State.Phase);
            }
        }

        _peers = [];
        Assert.True(Check(times: 2).State is { Phase: StandAsidePhase.Serving, Return: null });

        static PeerStatus CreatePeer(MeshMember member, ReplicaProblem problem, ReplicaProblem own) => new(member.Identity)
        {
            Status = new() { AsideBecause = problem, Problems = problem, Symptoms = problem },
            ReachOfThisNode = own == PortUnreachable ? Reach.Unreached : Reach.Reached,
        };
    }

    private StandAsideStep LoseStore() => Check(StoreCheckState.Late, times: ChecksUntilProblem);

    private StandAsideStep Check(StoreCheckState store = StoreCheckState.Prompt, int times = 1, bool hasProbeRun = true, bool isExiting = false)
    {
        _now += PoolHealth.CheckInterval;
        var step = Apply(new StandAsideEvent.Checked(_state.Health.Pool.Check(hasProbeRun), new(store), Unreached: [], isExiting));
        return times == 1 ? step : Check(store, times - 1, hasProbeRun, isExiting);
    }

    /// <summary>Takes and publishes one step, and checks what must be true after every step.</summary>
    private StandAsideStep Apply(StandAsideEvent occurred)
    {
        var (before, changes) = (_state, _published.Changes);
        var observed = new StandAsideObservation(
            _now,
            _published.Status,
            [.. _peers.Select(peer => peer with { ConfirmedAt = _now })],
            _peers.Where(peer => peer.Status.StandsAside).Select(peer => peer.Node).ToHashSet(),
            Others,
            () => _canListAllKeys);
        var step = _transition.Apply(before, occurred, observed);
        _state = step.State;
        _published.Apply(step, (_, _) =>
        {
            Assert.All(_state.Services, service => Assert.True(_published.Covers(service), "Keys were listed before they were given up."));
            return [HeldKey];
        });

        Assert.Equal((_state.StandsAside, _state.StandsAside), (_state.Cause != None, _state.Services.Count > 0));
        Assert.Equal((_state.Cause, _state.Return is not null), (_published.Status.AsideBecause, _published.HasJustReturned));
        Assert.True(_state.Cause == before.Cause || step.WakesRequests);
        Assert.True(_state.Cause == before.Cause || (_state.Cause | before.Cause) == Draining || _published.Changes > changes);
        Assert.True(_state.Cause is None or StoreLost || _published.Status.HeldKeys.Contains(HeldKey));
        if (before.StandsAside && !_state.StandsAside)
        {
            Assert.Equal(StandAsidePhase.AboutToReturn, before.Phase);
            Assert.Equal(_peers.Length > 0 ? new UnconfirmedReturn(_published.Status.Number, _now) : null, _state.Return);
        }

        return step;
    }
}
