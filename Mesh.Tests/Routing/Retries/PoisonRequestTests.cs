using Mesh.Contracts;
using Mesh.FailureDetection;

namespace Mesh.Tests.Routing;

/// <summary>A request that may be what ends its nodes is not sent to one after the other.</summary>
public sealed class PoisonRequestTests
{
    private readonly RoutingRig _rig = new();

    [Fact]
    public async Task ARequestThatTookTwoConnectionsIsSentToNoThird()
    {
        var sent = _rig.Send(idempotent: true, id: "poison");
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");

        var result = await sent;
        Assert.Equal((Outcome.Unknown, Reason.ConnectionLost, 2), (result.Outcome, result.Reason, result.Attempts));
        Assert.Contains("will not be retried", result.Detail, StringComparison.Ordinal);
        Assert.Empty(_rig.Preferred[2].Sent);

        var again = await _rig.Send(idempotent: true, id: "poison");
        Assert.Equal((Outcome.Rejected, Reason.Poisonous, 0), (again.Outcome, again.Reason, again.Attempts));
        _ = _rig.Send(idempotent: true, id: "another");
        Assert.Equal(1, _rig.Preferred[0].InFlight);
    }

    [Fact]
    public async Task TheCallersOwnTriesCountToo()
    {
        for (var i = 0; i < 2; i++)
        {
            var sent = _rig.Send(id: "poison");
            _rig.Preferred[i].IsSuspect = true;
            _rig.Router.OnConnectionLost(_rig.Preferred[i], RoutingRig.Taken, "reset");
            Assert.Equal(Outcome.Unknown, (await sent).Outcome);
        }

        Assert.Equal(Reason.Poisonous, (await _rig.Send(id: "poison")).Reason);
        _rig.Clock.Advance(TimeSpan.FromSeconds(60));
        Assert.False(_rig.Send(id: "poison").IsCompleted);
    }

    [Fact]
    public async Task ARequestThatNeverReachedALostConnectionIsNoPoison()
    {
        _rig.Preferred[0].OutboxEnd = _rig.Preferred[1].OutboxEnd = RoutingRig.Taken + 1;
        var sent = _rig.Send(id: "fine");
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");
        _rig.Reply(_rig.Preferred[2], AttemptReply.Replied(default));

        Assert.Equal((Outcome.Replied, 3), ((await sent).Outcome, (await sent).Attempts));
    }

    /// <summary>
    /// A node that ends because of a request is silent first. Its connection is lost only when the process has ended.
    /// </summary>
    [Fact]
    public async Task ARequestThatLostOneConnectionDoesNotLeaveASuspect()
    {
        var sent = _rig.Send(idempotent: true, id: "once");
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Suspect(_rig.Preferred[1]);
        Assert.Empty(_rig.Preferred[2].Sent);

        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");
        Assert.Equal(Outcome.Unknown, (await sent).Outcome);
        Assert.Empty(_rig.Preferred[2].Sent);
    }

    [Fact]
    public async Task ASuspectThatWasLeftAndThenLostCountsAsALoss()
    {
        var sent = _rig.Send(idempotent: true, id: "once");
        _rig.Suspect(_rig.Preferred[0]);
        Assert.Single(_rig.Preferred[1].Sent);

        _rig.Preferred[0].Cause = SuspicionCause.ConnectionLost;
        _rig.Suspect(_rig.Preferred[1]);
        Assert.Empty(_rig.Preferred[2].Sent);

        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");
        Assert.Equal(Outcome.Unknown, (await sent).Outcome);
        Assert.Equal(Reason.Poisonous, (await _rig.Send(idempotent: true, id: "once")).Reason);
        Assert.Empty(_rig.Preferred[2].Sent);
    }

    /// <summary>The caller tries again, after the first attempt ended in another way than by a second lost connection.</summary>
    [Fact]
    public async Task WhatARequestLostBeforeCountsForTheNextOfItsId()
    {
        var first = _rig.Send(idempotent: true, id: "again");
        _rig.Preferred[0].IsSuspect = true;
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Reply(_rig.Preferred[1], AttemptReply.Rejected(Reason.Overloaded, "full"));
        Assert.Equal(Outcome.Unknown, (await first).Outcome);

        var second = _rig.Send(idempotent: true, id: "again");
        _rig.Router.OnConnectionLost(_rig.Preferred[1], RoutingRig.Taken, "reset");
        Assert.Equal(Outcome.Unknown, (await second).Outcome);
        Assert.Empty(_rig.Preferred[2].Sent);
    }
}
