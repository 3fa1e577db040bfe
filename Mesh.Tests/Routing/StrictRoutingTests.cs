using Mesh.Contracts;
using Mesh.Routing;
using Mesh.Transport;

namespace Mesh.Tests.Routing;

/// <summary>Requests under strict affinity: the owner answers them, or they wait here for it.</summary>
public sealed class StrictRoutingTests
{
    private readonly RoutingRig _rig = new(keyed: true, strict: true);

    private FakePeer Owner => _rig.Preferred[0];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ASuspectOwnerIsWaitedForAndNobodyElseIsAsked(bool idempotent)
    {
        Owner.IsSuspect = true;
        var sent = _rig.Send(idempotent);
        _rig.Pass(500);
        Assert.Equal(1, _rig.Router.Waiting);
        Assert.All(_rig.Peers, peer => Assert.Empty(peer.Sent));

        Owner.IsSuspect = false;
        _rig.Router.WakeWaiting();
        Assert.Equal(0, _rig.Router.Waiting);
        _rig.Reply(Owner, AttemptReply.Replied(default));
        Assert.Equal((Outcome.Replied, 1), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public void AnOwnerThatIsWellIsFoundWithoutNewsToo()
    {
        Owner.Answer = SendResult.NotConnected;
        _ = _rig.Send();
        Owner.Answer = SendResult.Sent;
        _rig.Pass(99);
        Assert.Empty(Owner.Sent);
        _rig.Pass(2);
        Assert.Single(Owner.Sent);
    }

    [Fact]
    public async Task WhatWaitedInVainNeverRan()
    {
        Owner.IsSuspect = true;
        var sent = _rig.Send();
        _rig.PassDeadline();

        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate, 0), EndOf(await sent));
        Assert.Equal(0, _rig.Router.Waiting);
    }

    [Theory]
    [InlineData(Outcome.Rejected, Reason.Moved, Reason.Moved)]
    [InlineData(Outcome.Unreachable, Reason.NoLease, Reason.NoLease)]
    [InlineData(Outcome.Rejected, Reason.Draining, Reason.NoCandidate)]
    public async Task WhatTheOwnerDoesNotTakeIsSentAgainUntilTheDeadline(Outcome outcome, Reason reason, Reason end)
    {
        var sent = _rig.Send();
        _rig.Reply(Owner, new AttemptReply(outcome, reason, default, "not now"));
        _rig.Pass(24);
        Assert.Single(Owner.Sent);
        _rig.Pass(26);
        Assert.Equal(2, Owner.Sent.Length);
        _rig.Reply(Owner, new AttemptReply(outcome, reason, default, "not now"));
        _rig.PassDeadline();

        Assert.Equal((Outcome.Unreachable, end, 2), EndOf(await sent));
        Assert.Equal(Owner.Name, (await sent).Node);
    }

    [Theory]
    [InlineData(989, Outcome.Unknown, Reason.DeadlineExceeded, 2)]
    [InlineData(991, Outcome.Unreachable, Reason.NoLease, 1)]
    public async Task ARefusedRequestIsNotSentAgainWhenNoAnswerCouldComeInTime(int passed, Outcome outcome, Reason reason, int attempts)
    {
        var sent = _rig.Send();
        _rig.Reply(Owner, new AttemptReply(Outcome.Unreachable, Reason.NoLease, default, "not now"));
        _rig.Pass(passed);
        _rig.Router.WakeWaiting();
        _rig.PassDeadline();

        Assert.Equal((outcome, reason, attempts), EndOf(await sent));
    }

    [Fact]
    public async Task WhatMayHaveRunTakesEvenTheLastMoment()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Reply(Owner, new AttemptReply(Outcome.Unknown, Reason.StoreUnavailable, default, "not known"));
        _rig.Pass(999);
        _rig.Reply(Owner, AttemptReply.Replied(default));
        _rig.PassDeadline();

        Assert.Equal((Outcome.Replied, 2), ((await sent).Outcome, (await sent).Attempts));
    }

    [Theory]
    [InlineData(20, 100)]
    [InlineData(1, 25)]
    public void MovedRequest_ReplicaIsStarved_WaitsLongerIfItHasTime(int deadlineSeconds, int minMilliseconds)
    {
        (_rig.Doubt, _rig.Deadline) = (8, TimeSpan.FromSeconds(deadlineSeconds));
        _ = _rig.Send();
        _rig.Reply(Owner, AttemptReply.Rejected(Reason.Moved, "not mine"));

        _rig.Pass(minMilliseconds - 1);
        Assert.Single(Owner.Sent);

        _rig.Pass(minMilliseconds + 1);
        Assert.Equal(2, Owner.Sent.Length);
    }

    [Fact]
    public void AMovedRequestIsSentAgainWhenThisNodesViewChanges()
    {
        _ = _rig.Send();
        _rig.Reply(Owner, AttemptReply.Rejected(Reason.Moved, "not mine"));
        _rig.TakeRoutes();

        Assert.Equal(2, Owner.Sent.Length);
    }

    [Fact]
    public async Task WhatMayHaveReachedTheOwnerEndsAsUnknownUnlessItIsIdempotent()
    {
        var once = _rig.Send();
        var twice = _rig.Send(idempotent: true);
        Owner.IsSuspect = true;
        _rig.Router.OnConnectionLost(Owner, RoutingRig.Taken, "reset");
        Assert.Equal((Outcome.Unknown, Reason.ConnectionLost, 1), EndOf(await once));

        Owner.IsSuspect = false;
        _rig.Router.WakeWaiting();
        Assert.Equal(3, Owner.Sent.Length);
        Assert.Null(Owner.RequestIds[0]);
        Assert.NotNull(Owner.RequestIds[1]);
        Assert.Equal(Owner.RequestIds[1], Owner.RequestIds[2]);
        _rig.PassDeadline();
        Assert.Equal(Outcome.Unknown, (await twice).Outcome);
    }

    [Fact]
    public async Task WhatMayHaveRunAndWaitsInVainIsUnknown()
    {
        var sent = _rig.Send(idempotent: true);
        Owner.IsSuspect = true;
        _rig.Router.OnConnectionLost(Owner, RoutingRig.Taken, "reset");
        _rig.PassDeadline();

        Assert.Equal((Outcome.Unknown, Reason.DeadlineExceeded, 1), EndOf(await sent));
    }

    [Fact]
    public void NoRequestLeavesASuspectOwnerForAnother()
    {
        _ = _rig.Send(idempotent: true);
        Owner.IsSuspect = Owner.IsSilent = true;
        _rig.Router.RerouteFrom(Owner);

        Assert.Equal(1, Owner.InFlight);
    }

    [Fact]
    public async Task CancellingWhatWaitsSaysThatItDidNotRun()
    {
        using var cancellation = new CancellationTokenSource();
        Owner.IsSuspect = true;
        var sent = _rig.Send(cancellation: cancellation.Token);
        await cancellation.CancelAsync();

        Assert.Equal((Outcome.Rejected, Reason.Cancelled, 0), EndOf(await sent));
        Assert.Equal(0, _rig.Router.Waiting);
    }

    [Fact]
    public async Task ANodeThatStopsEndsWhatWaits()
    {
        Owner.IsSuspect = true;
        var sent = _rig.Send();
        _rig.Router.Stop();

        Assert.Equal(Outcome.Rejected, (await sent).Outcome);
        Assert.Equal(0, _rig.Router.Waiting);
    }

    [Fact]
    public async Task ARemovedNodeLetsNothingWaitAndStillTakesAnswers()
    {
        var ran = _rig.Send(idempotent: true);
        Owner.IsSuspect = true;
        _rig.Router.OnConnectionLost(Owner, RoutingRig.Taken, "reset");
        var before = _rig.Send();
        _rig.Router.GiveUpWaiting();
        var after = _rig.Send();
        Owner.IsSuspect = false;
        var underWay = _rig.Send();
        _rig.Pass(5);
        Assert.Equal(0, _rig.Router.Waiting);
        _rig.Reply(Owner, AttemptReply.Replied(default));

        Assert.Equal((Outcome.Unknown, Reason.Cancelled, 1), EndOf(await ran));
        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate, 0), EndOf(await before));
        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate, 0), EndOf(await after));
        Assert.Equal(Outcome.Replied, (await underWay).Outcome);
    }

    [Fact]
    public void WhatAKeysOwnMethodHasSentWaitsOnInARemovedNode()
    {
        Array.ForEach([.. _rig.Peers], peer => peer.IsSuspect = true);
        _ = _rig.Router.SendAsync("s", "key", default, default, CancellationToken.None, chain: new CallChain("other", "key", caller: null)).AsTask();
        _rig.Router.GiveUpWaiting();
        _rig.Pass(5);

        Assert.Equal(1, _rig.Router.Waiting);
    }

    [Fact]
    public void OwnIdsDifferAndCannotBeACallers()
    {
        _ = _rig.Send(idempotent: true);
        _ = _rig.Send(idempotent: true);

        Assert.NotEqual(Owner.RequestIds[0], Owner.RequestIds[1]);
        Assert.All(Owner.RequestIds, id => Assert.False(RequestOptions.IsRequestId(id!)));
    }

    [Fact]
    public void TheExplanationSaysThatRequestsWait()
    {
        Owner.IsSuspect = true;
        var explained = RouteExplainer.Of(_rig.Routes, RoutingRig.Key, Mesh.Membership.Ring.PositionOf(RoutingRig.Key));

        Assert.Equal(("strict", Owner.Name, null), (explained.Affinity, explained.Chosen, explained.Next));
        Assert.Contains("requests wait for the owner", explained.Rule, StringComparison.Ordinal);
    }

    private static (Outcome, Reason, int) EndOf(in RequestResult result) =>
        (result.Outcome, result.Reason, result.Attempts);
}
