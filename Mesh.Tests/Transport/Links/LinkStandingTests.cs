using System.IO.Pipelines;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class LinkStandingTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly DataPlane _plane;
    private readonly Link _link;
    private readonly PendingRequest _request = new RequestTable(1, _ => { }, new CallTraffic(TimeProvider.System)).Rent()!;
    private int _wanted;

    public LinkStandingTests()
    {
        var options = TestOptions.Of();
        _plane = TestPlane.Of(options, _clock, new ServiceHosts([], null), new ListLogger());
        _link = new Link(Members.Of("peer"), _plane, new RequestRouter("node1", options.Requests, 0, _clock, new Random(1)))
        {
            ActivationRequested = _ => _wanted++,
        };
    }

    public void Dispose() => _link.Dispose();

    [Fact]
    public void Peer_WithoutALink_IsNeitherSuspectNorConnected()
    {
        Assert.Equal(new Suspicion(SuspicionState.Unlinked, 0, SuspicionCause.None), _link.Suspicion);
        Assert.False(_link.IsSuspect || _link.IsSilent || _link.IsConnected);
        Assert.Null(_link.RoundTrip);
    }

    [Fact]
    public void WhereTheClusterFindsItUnreachableItIsSuspectUntilItDoesNot()
    {
        _link.IsReachable = false;
        Assert.Equal(SuspicionCause.Unreachable, _link.Suspicion.Cause);
        Assert.True(_link.IsSuspect && _link.IsSilent);

        _link.IsReachable = true;
        Assert.False(_link.IsSuspect || _link.IsSilent);
    }

    [Fact]
    public void ManyRequestsForItAskForOneLink()
    {
        Assert.Equal(SendResult.Dialling, _link.TrySend(_request));
        Assert.Equal(SendResult.Dialling, _link.TrySend(_request));

        Assert.Equal((1, 0), (_wanted, _link.InFlight));
        Assert.Null(_request.Peer);
        Assert.False(_link.IsSuspect);
    }

    [Fact]
    public void AFirstDialThatFailsMakesItSuspectAsALostConnectionDoes()
    {
        _link.TrySend(_request);
        _link.OnDialFailed(new TimeoutException());

        Assert.Equal(SuspicionCause.ConnectionLost, _link.Suspicion.Cause);
        Assert.Equal(SendResult.NotConnected, _link.TrySend(_request));
        Assert.True(_link.TestAndResetUse()); // and it is not deactivated
    }

    [Fact]
    public void FirstDial_TakesTooLong_MakesThePeerSuspect()
    {
        _link.TrySend(_request);
        _clock.Advance(TimeSpan.FromMilliseconds(249));
        Assert.False(_link.Check(_clock.Monotonic(), doubt: 1).IsSuspect);
        _clock.Advance(TimeSpan.FromMilliseconds(2));
        Assert.False(_link.Check(_clock.Monotonic(), doubt: 2).IsSuspect);

        Assert.Equal(SuspicionCause.ConnectionLost, _link.Check(_clock.Monotonic(), doubt: 1).Cause);
    }

    [Fact]
    public void WhatIsNotUsedIsLetGoOfAndAskedForAnew()
    {
        _link.TrySend(_request);
        Assert.True(_link.TryDeactivate());
        Assert.Equal(SuspicionState.Unlinked, _link.Suspicion.State);

        Assert.Equal(SendResult.Dialling, _link.TrySend(_request));
        Assert.Equal(2, _wanted);
    }

    [Fact]
    public void InAFullMeshItIsSuspectUntilItsFirstConnection()
    {
        Assert.True(_link.Activate(isSuspectAtFirst: true));
        Assert.False(_link.Activate(isSuspectAtFirst: true));

        Assert.Equal(SuspicionCause.NeverConnected, _link.Suspicion.Cause);
        Assert.True(_link.IsSuspect);
        Assert.Equal(SendResult.NotConnected, _link.TrySend(_request));
        Assert.Equal(0, _wanted);
    }

    [Fact]
    public void ALinkOfANodeThatIsGoneIsNotMade()
    {
        _link.Dispose();

        Assert.Equal(SendResult.NotConnected, _link.TrySend(_request));
        Assert.Equal(0, _wanted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void OnlyOneThatHasDrainedMayStillAnswerWhenItIsGone(bool hasDrained)
    {
        _link.Activate(isSuspectAtFirst: false);
        _link.Connected(new OutboundLink(new MemoryConnection(new Pipe().Reader, new Pipe().Writer), _plane, _link));
        _plane.States.Receive(_link.Identity, new Versioned<NodeState>(NodeState.Well with { Draining = hasDrained }, 1));
        _link.ApplyPeerState();
        Assert.Equal(SendResult.Sent, _link.TrySend(_request));

        _link.Dispose();
        Assert.Equal(hasDrained, _link.IsConnected);

        _clock.Advance(_plane.Options.Requests.MaxDeadline);
        Assert.False(_link.IsConnected);
    }
}
