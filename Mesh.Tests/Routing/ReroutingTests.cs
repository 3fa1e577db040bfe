using System.Collections.Frozen;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Transport;

namespace Mesh.Tests.Routing;

/// <summary>Where a request goes whose node is lost, is suspect or takes no work.</summary>
public sealed class ReroutingTests
{
    private readonly RoutingRig _rig = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WhatWasNeverHandedToALostConnectionGoesToTheNextNode(bool idempotent)
    {
        _rig.Preferred[0].OutboxEnd = RoutingRig.Taken + 1;
        var sent = _rig.Send(idempotent);
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        Assert.Equal((0, 1), (_rig.Preferred[0].InFlight, _rig.Preferred[1].InFlight));
        _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(Reason.Expired, "late"));

        // It certainly did not run, so that it may end as rejected.
        var result = await sent;
        Assert.Equal((Outcome.Rejected, Reason.Expired, 2), (result.Outcome, result.Reason, result.Attempts));
    }

    [Fact]
    public async Task WhatMayHaveReachedALostNodeEndsAsUnknownAtOnce()
    {
        _rig.Preferred[0].OutboxEnd = RoutingRig.Taken;
        var sent = _rig.Send();
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset by peer");

        var result = await sent;
        Assert.Equal((Outcome.Unknown, Reason.ConnectionLost, 1), (result.Outcome, result.Reason, result.Attempts));
        Assert.Contains("reset by peer", result.Detail, StringComparison.Ordinal);
        Assert.Empty(_rig.Preferred[1].Sent);
    }

    [Fact]
    public async Task AnIdempotentRequestThatMayHaveReachedALostNodeGoesToTheNext()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Reply(_rig.Preferred[1], AttemptReply.Replied(default));

        Assert.Equal((Outcome.Replied, 2), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public void ALostConnectionLeavesTheRequestsOfOthersAlone()
    {
        _ = _rig.Send();
        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");

        Assert.Equal((1, 0), (_rig.Preferred[0].InFlight, _rig.Preferred[1].InFlight));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void OnlyIdempotentRequestsLeaveASuspect(bool idempotent, int rerouted)
    {
        _ = _rig.Send(idempotent);
        _rig.Suspect(_rig.Preferred[0]);

        Assert.Equal((1 - rerouted, rerouted), (_rig.Preferred[0].InFlight, _rig.Preferred[1].InFlight));
    }

    [Fact]
    public void AKeysActorIsWaitedForUntilItsNodeIsSilent()
    {
        var rig = new RoutingRig(keyed: true);
        _ = rig.Send(idempotent: true);
        rig.Suspect(rig.Preferred[0]);
        Assert.Equal((1, 0), (rig.Preferred[0].InFlight, rig.Preferred[1].InFlight));

        rig.Preferred[0].IsSilent = true;
        rig.Router.RerouteFrom(rig.Preferred[0]);
        Assert.Equal((0, 1), (rig.Preferred[0].InFlight, rig.Preferred[1].InFlight));
    }

    [Fact]
    public void NobodyLeavesASuspectForAnother()
    {
        _ = _rig.Send(idempotent: true);
        Array.ForEach(_rig.Peers, peer => peer.IsSuspect = true);
        _rig.Router.RerouteFrom(_rig.Preferred[0]);

        Assert.Equal(1, _rig.Preferred[0].InFlight);
    }

    [Fact]
    public void ASuspectThatLeftTheRingIsLeftToo()
    {
        var gone = new FakePeer("gone");
        var routes = RoutingRig.RoutesOver([gone, .. _rig.Peers], _rig.Routes.Definition);
        _rig.Router.Routes = new RouteTable(
            new Dictionary<string, ServiceRoutes> { ["s"] = routes }.ToFrozenDictionary(), IsInCluster: true);
        var key = Enumerable.Range(0, 1_000).Select(i => $"k-{i}")
            .First(key => routes.Peers[routes.Ring.OwnerAt(Ring.PositionOf(key))] == gone);
        _ = _rig.Router.SendAsync("s", key, default, new() { Idempotent = true }, CancellationToken.None).AsTask();
        Assert.Single(gone.Sent);

        _rig.TakeRoutes();
        _rig.Suspect(gone);

        Assert.Single(_rig.Peers, peer => peer.Sent.Length == 1);
    }

    [Fact]
    public void FrozenNodesAreLeftOneAfterTheOther()
    {
        _ = _rig.Send(idempotent: true);
        _rig.Suspect(_rig.Preferred[0]);
        _rig.Suspect(_rig.Preferred[1]);

        Assert.Single(_rig.Preferred[2].Sent);
    }

    [Theory]
    [InlineData(Reason.Draining)]
    [InlineData(Reason.UnknownService)]
    public async Task ANodeThatTakesNoWorkIsPassedOver(Reason reason)
    {
        var sent = _rig.Send();
        _rig.Reply(_rig.Preferred[0], AttemptReply.Rejected(reason, "not here"));
        _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(reason, "nor here"));
        _rig.Reply(_rig.Preferred[2], AttemptReply.Replied(default));

        Assert.Equal((Outcome.Replied, 3), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public async Task AnIdempotentRequestThatMayHaveRunPassesOverANodeThatTakesNoWorkToo()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Suspect(_rig.Preferred[0]);
        _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(Reason.Draining, "leaving"));
        _rig.Reply(_rig.Preferred[2], AttemptReply.Replied(default));

        Assert.Equal(Outcome.Replied, (await sent).Outcome);
    }

    /// <summary>What ends the second attempt of a request whose first attempt may have run.</summary>
    [Theory]
    [InlineData("overloaded")]
    [InlineData("expired")]
    [InlineData("all draining")]
    [InlineData("outbox full")]
    [InlineData("nobody")]
    [InlineData("deadline")]
    [InlineData("deadline before sending")]
    public async Task OnceAnAttemptMayHaveRunNothingSaysThatNoneDid(string end)
    {
        var sent = _rig.Send(idempotent: true);
        if (end == "outbox full")
        {
            _rig.Preferred[1].Answer = SendResult.Full;
        }
        else if (end == "nobody")
        {
            _rig.Preferred[1].Answer = _rig.Preferred[2].Answer = SendResult.NotConnected;
        }
        else if (end == "deadline before sending")
        {
            _rig.Clock.Advance(TimeSpan.FromSeconds(2));
        }

        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        switch (end)
        {
            case "overloaded":
                _rig.Reply(_rig.Preferred[1], AttemptReply.Overloaded("full", TimeSpan.FromSeconds(1)));
                break;
            case "expired":
                _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(Reason.Expired, "late"));
                break;
            case "all draining":
                _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(Reason.Draining, "leaving"));
                _rig.Reply(_rig.Preferred[2], AttemptReply.Rejected(Reason.Draining, "leaving"));
                break;
            case "deadline":
                _rig.PassDeadline();
                break;
        }

        Assert.Equal(Outcome.Unknown, (await sent).Outcome);
    }
}
