using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Membership;

/// <summary>How a node, the first of some voters, asks the others whether it may answer from memory.</summary>
public sealed class ReadConfirmationsTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<long> _asked = [];
    private int _reachable = 2;

    [Fact]
    public async Task RequestsThatComeWhileARoundIsUnderWayShareTheNext()
    {
        var confirmations = Of(voters: 3);
        var first = confirmations.ConfirmAsync().AsTask();
        var (second, third) = (confirmations.ConfirmAsync().AsTask(), confirmations.ConfirmAsync().AsTask());
        Assert.Equal([1], _asked);

        Answer(confirmations, 1, round: 1, isGranted: true); // with this node, it is a majority
        Assert.True(await first);
        Assert.Equal([1, 2], _asked);
        Assert.False(second.IsCompleted);

        Answer(confirmations, 2, round: 1, isGranted: true); // late, and for pings that were sent before they came
        Assert.False(second.IsCompleted);

        Answer(confirmations, 2, round: 2, isGranted: true);
        Assert.True(await second);
        Assert.True(await third);
        Assert.Equal([1, 2], _asked);
    }

    [Fact]
    public async Task ARoundCountsForAllThatCameBeforeItBegan()
    {
        var confirmations = Of(voters: 3);
        confirmations.BeginSoon = () => { };
        var (first, second) = (confirmations.ConfirmAsync().AsTask(), confirmations.ConfirmAsync().AsTask());
        Assert.Empty(_asked);

        confirmations.Begin();
        var third = confirmations.ConfirmAsync().AsTask();
        confirmations.Begin(); // none is due before the first one has ended
        Assert.Equal([1], _asked);

        Answer(confirmations, 1, round: 1, isGranted: true);
        Assert.True(await first);
        Assert.True(await second);
        var fourth = confirmations.ConfirmAsync().AsTask();
        Assert.False(third.IsCompleted);

        confirmations.Begin();
        Answer(confirmations, 1, round: 2, isGranted: true);
        Assert.True(await third);
        Assert.True(await fourth);
        Assert.Equal([1, 2], _asked);
    }

    [Fact]
    public async Task ARoundThatDoesNotBeginKeepsNobodyWaiting()
    {
        var confirmations = Of(voters: 3);
        confirmations.BeginSoon = () => { };
        var request = confirmations.ConfirmAsync().AsTask();
        _clock.Advance(ReadConfirmations.RoundTimeout * 2);
        confirmations.EndOverdue(_clock.Monotonic());

        Assert.False(await request);
    }

    [Fact]
    public async Task AMajorityMustGrantTheLease()
    {
        var confirmations = Of(voters: 5);
        _reachable = 4;
        var (granted, refused) = (confirmations.ConfirmAsync().AsTask(), confirmations.ConfirmAsync().AsTask());
        Answer(confirmations, 1, round: 1, isGranted: true);
        Answer(confirmations, 1, round: 1, isGranted: true);
        Answer(confirmations, 3, round: 1, isGranted: false);
        Assert.False(granted.IsCompleted);

        Answer(confirmations, 4, round: 1, isGranted: true);
        Assert.True(await granted);

        foreach (var voter in new[] { 1, 2, 3 })
        {
            Answer(confirmations, voter, round: 2, isGranted: false);
        }

        Assert.False(await refused);
    }

    [Fact]
    public async Task WhileTooFewAnswerOnlyTheFirstRequestsWait()
    {
        var confirmations = Of(voters: 3);
        var (first, second) = (confirmations.ConfirmAsync().AsTask(), confirmations.ConfirmAsync().AsTask());
        _clock.Advance(ReadConfirmations.RoundTimeout * 2);
        confirmations.EndOverdue(_clock.Monotonic());
        Assert.False(await first);
        Assert.False(await second);

        Assert.False(await confirmations.ConfirmAsync());
        Assert.Equal([1, 2], _asked); // it tries again

        Answer(confirmations, 1, round: 2, isGranted: true);
        var third = confirmations.ConfirmAsync().AsTask();
        Answer(confirmations, 1, round: 3, isGranted: true);
        Assert.True(await third);
    }

    [Fact]
    public async Task WithoutConnectionsToVotersNobodyWaits()
    {
        var confirmations = Of(voters: 3);
        _reachable = 0;

        Assert.False(await confirmations.ConfirmAsync());
    }

    [Fact]
    public async Task ASoleVoterAndANodeThatTrustsItsClockAskNobody()
    {
        Assert.True(await Of(voters: 1).ConfirmAsync());
        Assert.True(await Of(voters: 3, isOn: false).ConfirmAsync());
        Assert.Empty(_asked);
    }

    /// <summary>Lets a voter answer, and runs what has waited for that.</summary>
    private static void Answer(ReadConfirmations confirmations, int voter, long round, bool isGranted) =>
        confirmations.OnAnswer(voter, round, isGranted)?.ForEach(work => work.Execute());

    private ReadConfirmations Of(int voters, bool isOn = true)
    {
        var options = TestOptions.Of(VoterSeeds.Hocon(voters, 5001));
        var quorum = Quorum.Of(options.Node);
        var confirmations = new ReadConfirmations(new Lease(quorum, options.Lease), quorum, _clock, isOn)
        {
            Ask = round =>
            {
                _asked.Add(round);
                return _reachable;
            },
        };
        confirmations.BeginSoon = confirmations.Begin;
        return confirmations;
    }
}
