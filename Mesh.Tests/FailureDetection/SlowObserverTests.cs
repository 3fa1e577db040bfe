using Mesh.FailureDetection;
using static Mesh.Tests.FailureDetection.PeerMonitorRig;

namespace Mesh.Tests.FailureDetection;

/// <summary>How a node judges its peers when it is paused or starved itself.</summary>
public sealed class SlowObserverTests
{
    private readonly PeerMonitorRig _rig = PeerMonitorRig.Connected();

    [Theory]
    [InlineData(260)]
    [InlineData(3_000)]
    [InlineData(3_600_000)]
    public void APauseOfThisNodeItselfConvictsNobody(int pauseMs)
    {
        _rig.RequestsOut = true;
        for (var i = 0; i < 20; i++)
        {
            _rig.Run(1_037).Sleep(pauseMs);
            Assert.False(_rig.Judge().IsSuspect);
        }

        Assert.Empty(_rig.Changes);
        Assert.Equal(Ms(1), _rig.Monitor.SmoothedRoundTrip);
    }

    [Fact]
    public void APongThatWaitedForThisNodeToWakeUpIsNoMeasureOfThePath()
    {
        _rig.Run(10_000);
        _rig.Monitor.PingSent(_rig.Now);
        _rig.Sleep(3_000);
        _rig.Monitor.PongReceived(_rig.Now, Ms(3_000));

        Assert.Equal(Ms(1), _rig.Monitor.SmoothedRoundTrip);
        Assert.False(_rig.Judge().IsSuspect);
    }

    [Fact]
    public void AfterAPauseOfThisNodeADeadPeerIsSuspectOneTimeoutLater()
    {
        _rig.Run(10_020);
        _rig.RoundTrip = null;
        _rig.Run(400).Sleep(5_000);
        _rig.Run(350);

        Assert.Equal(SuspicionCause.PingUnanswered, Assert.Single(_rig.Changes).Cause);
    }

    [Fact]
    public void AnObserverThatIsAlwaysLateStillSuspectsTheDead()
    {
        _rig.Run(10_000);
        _rig.RoundTrip = null;
        for (var i = 0; i < 6; i++)
        {
            _rig.Sleep(300);
            _rig.Judge();
            if (_rig.Monitor.PingDue(_rig.Now, true))
            {
                _rig.Monitor.PingSent(_rig.Now);
            }
        }

        Assert.Equal(SuspicionCause.PingUnanswered, Assert.Single(_rig.Changes).Cause);
    }

    [Theory]
    [InlineData(1, 249, false)]
    [InlineData(1, 250, true)]
    [InlineData(0, 250, true)] // below 1 counts as 1
    [InlineData(1.5, 374, false)]
    [InlineData(1.5, 375, true)]
    [InlineData(8, 1_999, false)]
    [InlineData(8, 2_000, true)] // a starved node finds a dead peer as well
    public void ANodeThatDoubtsItselfWaitsSoManyTimesAsLong(double doubt, int silentMs, bool suspect)
    {
        _rig.Run(1_000);
        _rig.Monitor.PongReceived(_rig.Now, Ms(1));
        _rig.Monitor.PingSent(_rig.Now);
        _rig.Monitor.Doubt = doubt;
        for (var silent = 200; silent < silentMs; silent += 200)
        {
            _rig.Sleep(200).Judge(); // shorter than what counts as a pause of this node
        }

        _rig.Sleep(((silentMs - 1) % 200) + 1);

        Assert.Equal(suspect, _rig.Judge().IsSuspect);
    }

    [Fact]
    public void PhiForgivesASilenceThatMayBeThisNodesOwn()
    {
        _rig.Run(5_000);
        var phi = _rig.Monitor.PhiAt(_rig.Now + Ms(1_500));
        _rig.Monitor.Doubt = 3;

        Assert.Equal(phi, _rig.Monitor.PhiAt(_rig.Now + Ms(1_500) + (2 * Options.MinPingTimeout)), 9);
    }

    [Fact]
    public void WhatAStarvedNodeMeasuresDoesNotMakeItsTimeoutLongForGood()
    {
        _rig.Run(1_000);
        _rig.Monitor.Doubt = 8;
        _rig.RoundTrip = Ms(1_500);
        _rig.Run(60_000);
        _rig.Monitor.Doubt = 1;

        Assert.True(_rig.Monitor.PingTimeout <= 8 * Options.MinPingTimeout, $"{_rig.Monitor.PingTimeout}");
        _rig.RoundTrip = Ms(1);
        _rig.Run(20_000);
        Assert.Equal(Options.MinPingTimeout, _rig.Monitor.PingTimeout);
    }
}
