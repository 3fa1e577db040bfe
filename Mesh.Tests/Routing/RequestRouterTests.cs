using System.Collections.Frozen;
using Akka.Cluster;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.Tests.Routing;

[Fast]
public sealed class RequestRouterTests
{
    private readonly RoutingRig _rig = new();

    [Fact]
    public async Task ANodeThatIsNotConnectedIsPassedOver()
    {
        _rig.Preferred[0].Answer = SendResult.NotConnected;
        var sent = _rig.Send();
        _rig.Reply(_rig.Preferred[1], AttemptReply.Replied("hi"u8.ToArray()));

        var result = await sent;
        Assert.Equal((Outcome.Replied, _rig.Preferred[1].Name, 1), (result.Outcome, result.Node, result.Attempts));
    }

    [Fact]
    public async Task WithoutAnyConnectionTheRequestIsUnreachableAtOnce()
    {
        Array.ForEach(_rig.Peers, peer => peer.Answer = SendResult.NotConnected);

        var result = await _rig.Send();

        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate, 0), (result.Outcome, result.Reason, result.Attempts));
        Assert.All(_rig.Peers, peer => Assert.Contains(peer.Name, result.Detail, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(MemberStatus.Up, Outcome.Rejected, Reason.UnknownService)]
    [InlineData(MemberStatus.Leaving, Outcome.Unreachable, Reason.NoCandidate)]
    [InlineData(MemberStatus.Exiting, Outcome.Unreachable, Reason.NoCandidate)]
    public async Task WhatALeavingNodeDoesNotKnowMayBeElsewhere(MemberStatus self, Outcome outcome, Reason reason)
    {
        var member = new RoutingRig(keyed: true).Routes.Service.Members[0] with { Status = self, Services = [] };
        var view = MeshView.Empty with { Self = member, Members = [member] };
        _rig.Router.Routes = new RouteTable(FrozenDictionary<string, ServiceRoutes>.Empty, IsInCluster: true) { View = view };

        var result = await _rig.Send();

        Assert.Equal((outcome, reason), (result.Outcome, result.Reason));
    }

    [Fact]
    public async Task AFullOutboxRejectsAtOnceAndSaysHowLongToWait()
    {
        _rig.Preferred[0].Answer = SendResult.Full;

        var result = await _rig.Send();

        Assert.Equal(
            (Outcome.Rejected, Reason.Overloaded, _rig.Preferred[0].Name), (result.Outcome, result.Reason, result.Node));
        Assert.True(result.RetryAfter > TimeSpan.Zero);
    }

    [Theory]
    [InlineData(Outcome.Replied, Reason.None)]
    [InlineData(Outcome.Refused, Reason.Malformed)]
    [InlineData(Outcome.HandlerFailed, Reason.HandlerThrew)]
    [InlineData(Outcome.Rejected, Reason.Overloaded)]
    [InlineData(Outcome.Rejected, Reason.InvalidKey)]
    public async Task WhatANodeAnswersIsTheOutcome(Outcome outcome, Reason reason)
    {
        var sent = _rig.Send();
        _rig.Reply(_rig.Preferred[0], new AttemptReply(outcome, reason, "payload"u8.ToArray(), "why"));

        var result = await sent;
        Assert.Equal(
            (outcome, reason, "why", _rig.Preferred[0].Name),
            (result.Outcome, result.Reason, result.Detail, result.Node));
        Assert.Equal("payload"u8.ToArray(), result.Payload.ToArray());
    }

    [Fact]
    public async Task TheDeadlineEndsWhatWasNotAnsweredAndALateReplyIsDropped()
    {
        var sent = _rig.Send();
        var late = _rig.Preferred[0].LastId;
        _rig.PassDeadline();
        Assert.Equal((Outcome.Unknown, Reason.DeadlineExceeded), ((await sent).Outcome, (await sent).Reason));

        var next = _rig.Send(); // it gets the same slot
        _rig.Router.Reply(late, AttemptReply.Replied("late"u8.ToArray()));
        Assert.False(next.IsCompleted);
        _rig.Reply(_rig.Preferred[0], AttemptReply.Replied("mine"u8.ToArray()));
        Assert.Equal("mine"u8.ToArray(), (await next).Payload.ToArray());
    }

    [Theory]
    [InlineData(Outcome.Refused, 999, Outcome.Refused)]
    [InlineData(Outcome.Refused, 1_000, Outcome.Unknown)]
    [InlineData(Outcome.HandlerFailed, 999, Outcome.HandlerFailed)]
    [InlineData(Outcome.HandlerFailed, 1_000, Outcome.Unknown)]
    [InlineData(Outcome.Replied, 1_000, Outcome.Replied)]
    [InlineData(Outcome.Rejected, 1_000, Outcome.Rejected)]
    public async Task ARefusalOrFailureAfterTheDeadlineEndsAsTheDeadlineDoes(Outcome answer, int afterMs, Outcome outcome)
    {
        var sent = _rig.Send();
        _rig.Clock.Advance(TimeSpan.FromMilliseconds(afterMs)); // and no sweep has noticed
        _rig.Reply(_rig.Preferred[0], new AttemptReply(answer, Reason.None, default, null));

        var result = await sent;
        Assert.Equal((outcome, outcome == Outcome.Unknown ? Reason.DeadlineExceeded : Reason.None), (result.Outcome, result.Reason));
        Assert.Equal(0, _rig.Preferred[0].InFlight);
    }

    [Fact]
    public void ADeadlineThatHasNotPassedEndsNothing()
    {
        var sent = _rig.Send();
        _rig.Clock.Advance(TimeSpan.FromMilliseconds(999));
        _rig.Router.EndOverdue();

        Assert.False(sent.IsCompleted);
    }

    [Fact]
    public async Task CancellingEndsARequestThatIsUnderWayAsUnknown()
    {
        using var cancellation = new CancellationTokenSource();
        var sent = _rig.Send(cancellation: cancellation.Token);
        await cancellation.CancelAsync();

        Assert.Equal((Outcome.Unknown, Reason.Cancelled), ((await sent).Outcome, (await sent).Reason));
        Assert.Equal(0, _rig.Preferred[0].InFlight);
    }

    [Fact]
    public async Task ARequestThatWasCancelledBeforeIsNotSent()
    {
        var result = await _rig.Send(cancellation: new CancellationToken(canceled: true));

        Assert.Equal((Outcome.Rejected, Reason.Cancelled, 0), (result.Outcome, result.Reason, result.Attempts));
        Assert.All(_rig.Peers, peer => Assert.Empty(peer.Sent));
    }

    [Fact]
    public async Task MoreRequestsThanTheLimitAreRejectedUntilOneEnds()
    {
        var rig = new RoutingRig(hocon: "mesh.requests.max-in-flight = 2");
        var (first, second) = (rig.Send(), rig.Send());
        var rejected = await rig.Send();
        Assert.Equal((Outcome.Rejected, Reason.Overloaded), (rejected.Outcome, rejected.Reason));
        Assert.True(rejected.RetryAfter > TimeSpan.Zero);

        rig.Reply(rig.Preferred[0], AttemptReply.Replied(default));
        await second;
        var third = rig.Send();
        Assert.False(third.IsCompleted);
        Assert.False(first.IsCompleted);
    }

    [Fact]
    public async Task AServiceThatIsNotOfferedAnyMoreLeavesNobody()
    {
        var sent = _rig.Send();
        _rig.Router.Routes = RouteTable.Empty;
        _rig.Reply(_rig.Preferred[0], AttemptReply.Rejected(Reason.UnknownService, "gone"));

        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate), ((await sent).Outcome, (await sent).Reason));
    }

    /// <summary>A node that starts or stops knows no services, although the cluster may have them.</summary>
    [Theory]
    [InlineData(true, Outcome.Rejected, Reason.UnknownService)]
    [InlineData(false, Outcome.Unreachable, Reason.NoCandidate)]
    public async Task OnlyAMemberSaysThatNobodyOffersAService(bool isInCluster, Outcome outcome, Reason reason)
    {
        _rig.Router.Routes = RouteTable.Empty with { IsInCluster = isInCluster };
        var result = await _rig.Send();

        Assert.Equal((outcome, reason), (result.Outcome, result.Reason));
    }

    [Fact]
    public async Task ARouterThatStopsEndsWhatIsUnderWayAndTakesNothingMore()
    {
        var sent = _rig.Send();
        _rig.Router.Stop();

        Assert.Equal(Outcome.Unknown, (await sent).Outcome);
        Assert.Equal(Outcome.Unreachable, (await _rig.Send()).Outcome);
        Assert.Equal(0, _rig.Router.InFlight);
    }
}
