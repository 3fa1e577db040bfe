using Mesh.Contracts;

namespace Mesh.Tests.Routing;

/// <summary>Which requests are retried, and what their callers get when this does not help.</summary>
public sealed class RetryTests
{
    private static readonly AttemptReply Threw = AttemptReply.Failed(Reason.HandlerThrew, "the handler threw");

    private readonly RoutingRig _rig = new();

    [Fact]
    public async Task AnIdempotentRequestWhoseHandlerThrewIsTriedElsewhereAfterAPause()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Reply(_rig.Preferred[0], Threw);
        Assert.Equal(1, _rig.Router.Waiting);
        _rig.Router.WakeWaiting(); // no news ends a pause
        _rig.Pass(24);
        Assert.Empty(_rig.Preferred[1].Sent);
        _rig.Pass(26);
        _rig.Reply(_rig.Preferred[1], AttemptReply.Replied(default));

        Assert.Equal((Outcome.Replied, 2), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public async Task AFailureIsToldWhenNoNodeIsLeft()
    {
        var rig = new RoutingRig(peers: 1);
        var sent = rig.Send(idempotent: true);
        rig.Reply(rig.Peers[0], Threw);
        rig.Pass(50);

        var result = await sent;
        Assert.Equal((Outcome.HandlerFailed, Reason.HandlerThrew, 1), (result.Outcome, result.Reason, result.Attempts));
        Assert.Equal("node1", result.Node);
    }

    [Fact]
    public async Task ThreeFailuresAreTheEnd()
    {
        var rig = new RoutingRig(peers: 5);
        var sent = rig.Send(idempotent: true);
        for (var attempt = 0; attempt < 3; attempt++)
        {
            rig.Reply(rig.Preferred[attempt], Threw);
            rig.Pass(100);
        }

        Assert.Equal((Outcome.HandlerFailed, 3), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public async Task ARetryThatIsRejectedLeavesTheFailureAsTheOutcome()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Reply(_rig.Preferred[0], Threw);
        _rig.Pass(50);
        _rig.Reply(_rig.Preferred[1], AttemptReply.Overloaded("full", TimeSpan.FromSeconds(1)));

        Assert.Equal((Outcome.HandlerFailed, _rig.Preferred[0].Name), ((await sent).Outcome, (await sent).Node));
    }

    [Fact]
    public async Task ARequestThatIsNotIdempotentEndsWithItsFailure()
    {
        var sent = _rig.Send();
        _rig.Reply(_rig.Preferred[0], Threw);

        Assert.Equal((Outcome.HandlerFailed, 1), ((await sent).Outcome, (await sent).Attempts));
    }

    [Fact]
    public async Task ARetryThatWouldComeTooLateIsNotMade()
    {
        var sent = _rig.Send(idempotent: true);
        _rig.Pass(980);
        _rig.Reply(_rig.Preferred[0], Threw);

        Assert.Equal(Outcome.HandlerFailed, (await sent).Outcome);
    }

    [Fact]
    public async Task TheBudgetBoundsRetriesAndIsGivenBack()
    {
        var sent = new Task<RequestResult>[4];
        for (var i = 0; i < 4; i++)
        {
            sent[i] = _rig.Send(idempotent: true);
            _rig.Reply(_rig.Preferred[0], Threw);
        }

        Assert.Equal(3, _rig.Router.Waiting); // min-budget
        Assert.Equal(Outcome.HandlerFailed, (await sent[3]).Outcome);
        _rig.PassDeadline();
        await Task.WhenAll(sent);

        _ = _rig.Send(idempotent: true);
        _rig.Reply(_rig.Preferred[0], Threw);
        Assert.Equal(1, _rig.Router.Waiting);
    }

    [Fact]
    public void TheBudgetGrowsWithTheLoad()
    {
        var ids = new List<ulong>();
        for (var i = 0; i < 50; i++)
        {
            _ = _rig.Send(idempotent: true);
            ids.Add(_rig.Preferred[0].LastId);
        }

        _rig.Router.Reply(ids[0], Threw); // the next check counts the load
        _rig.Pass(1);
        ids.Skip(1).Take(30).ToList().ForEach(id => _rig.Router.Reply(id, Threw));

        Assert.Equal(10, _rig.Router.Waiting);
    }

    [Fact]
    public async Task OverloadGoesElsewhereWithoutAKey()
    {
        var sent = _rig.Send(key: null);
        var first = Assert.Single(_rig.Peers, peer => peer.Sent.Length == 1);
        _rig.Reply(first, AttemptReply.Overloaded("full", TimeSpan.FromSeconds(1)));
        _rig.Pass(50);
        var second = Assert.Single(_rig.Peers, peer => peer != first && peer.Sent.Length == 1);
        _rig.Reply(second, AttemptReply.Replied(default));

        Assert.Equal(Outcome.Replied, (await sent).Outcome);
    }

    [Fact]
    public async Task AFullOutboxIsPassedOverWithoutAKey()
    {
        Array.ForEach(_rig.Peers, peer => peer.Answer = SendResult(full: true));
        var rejected = await _rig.Send(key: null);
        Assert.Equal((Outcome.Rejected, Reason.Overloaded), (rejected.Outcome, rejected.Reason));

        _rig.Peers[1].Answer = SendResult(full: false);
        _ = _rig.Send(key: null);
        Assert.Single(_rig.Peers[1].Sent);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a b")]
    [InlineData("ä")]
    [InlineData("\u007f")]
    public async Task ABadRequestIdIsRefused(string id)
    {
        var result = await _rig.Send(id: id);

        Assert.Equal((Outcome.Rejected, Reason.InvalidRequestId), (result.Outcome, result.Reason));
        Assert.Equal(Reason.InvalidRequestId, (await _rig.Send(id: new string('a', 129))).Reason);
    }

    /// <summary>What ends an attempt without an answer from its node.</summary>
    [Theory]
    [InlineData("deadline")]
    [InlineData("cancelled")]
    [InlineData("suspect")]
    public async Task TheNodeIsToldThatNobodyWaitsAnyMore(string end)
    {
        using var cancellation = new CancellationTokenSource();
        _ = _rig.Send(idempotent: true, cancellation: cancellation.Token);
        var id = _rig.Preferred[0].LastId;
        switch (end)
        {
            case "deadline":
                _rig.PassDeadline();
                break;
            case "cancelled":
                await cancellation.CancelAsync();
                break;
            default:
                _rig.Suspect(_rig.Preferred[0]);
                break;
        }

        Assert.Equal([id], _rig.Preferred[0].Cancelled);
        Assert.Empty(_rig.Preferred[1].Cancelled);
    }

    [Fact]
    public void AnAnswerOrALostConnectionCancelsNothing()
    {
        _ = _rig.Send(idempotent: true);
        _rig.Router.OnConnectionLost(_rig.Preferred[0], RoutingRig.Taken, "reset");
        _rig.Reply(_rig.Preferred[1], AttemptReply.Replied(default));

        Assert.All(_rig.Peers, peer => Assert.Empty(peer.Cancelled));
    }

    private static Mesh.Transport.SendResult SendResult(bool full) =>
        full ? Mesh.Transport.SendResult.Full : Mesh.Transport.SendResult.Sent;
}
