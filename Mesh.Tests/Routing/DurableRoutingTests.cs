using System.Text;
using Mesh.Contracts;

namespace Mesh.Tests.Routing;

/// <summary>Requests for services that store their state and their replies.</summary>
public sealed class DurableRoutingTests
{
    private const long Taken = 1; // the connection took all of the outbox

    private readonly RoutingRig _rig = new(durable: true);
    private readonly FakePeer _owner;

    public DurableRoutingTests() => _owner = _rig.Preferred[0];

    [Fact]
    public void Request_ConnectionLost_IsResentWithTheSameIdAndMayHaveRun()
    {
        Send();
        _rig.Router.OnConnectionLost(_owner, Taken, "reset");
        _rig.Router.WakeWaiting();

        Assert.Equal([false, true], _owner.MayHaveRun);
        Assert.NotNull(_owner.RequestIds[0]);
        Assert.Single(_owner.RequestIds.Distinct());
    }

    [Fact]
    public void Request_ConnectionLostTwice_IsResentAgain()
    {
        var sent = Send();
        for (var loss = 0; loss < 2; loss++)
        {
            _rig.Router.OnConnectionLost(_owner, long.MaxValue, "reset");
            _rig.Router.WakeWaiting();
        }

        Assert.False(sent.IsCompleted);
        Assert.Equal(3, _owner.RequestIds.Count);
    }

    [Fact]
    public void Request_CommitInDoubt_IsResentWithMayHaveRun()
    {
        Send();
        _rig.Reply(_owner, new AttemptReply(Outcome.Unknown, Reason.StoreUnavailable, default, "in doubt"));
        _rig.Pass(1_000);

        Assert.Equal([false, true], _owner.MayHaveRun);
    }

    [Fact]
    public async Task Request_OwnerIsSuspect_WaitsForASuccessorUntilTheDeadline()
    {
        _owner.IsSuspect = true;
        var sent = Send();
        _rig.Pass(19_900);
        Assert.False(sent.IsCompleted);
        _rig.Pass(200);

        Assert.Equal(Outcome.Unreachable, (await sent).Outcome);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void CallsOfARequestThatRunsAgainHaveTheNamesOfTheFirstTime(bool mayHaveRun)
    {
        for (var run = 1; run <= 2; run++)
        {
            var caller = new CallingRequest("s", "b", mayHaveRun, "node1 7", run);
            foreach (var payload in new[] { "one", "two", "one" })
            {
                _rig.Router.SendAsync("s", RoutingRig.Key, Encoding.UTF8.GetBytes(payload), new() { Caller = caller }, default).AsTask();
            }
        }

        var calls = _owner.RequestIds.ConvertAll(id => ParsedRequestId.Parse(id!).CallName);
        Assert.Equal(calls.Take(3), calls.Skip(3));
        Assert.Equal(3, calls.Distinct().Count());
        Assert.Equal(6, _owner.RequestIds.Distinct().Count());
        Assert.All(_owner.MayHaveRun, flag => Assert.Equal(mayHaveRun, flag));
    }

    [Theory]
    [InlineData(false, Outcome.Rejected)]
    [InlineData(true, Outcome.Unknown)]
    public async Task NestedCall_CannotBeSent_ReportsWhetherItMayHaveRunBefore(bool mayHaveRun, Outcome outcome)
    {
        var full = new RoutingRig(hocon: "mesh.requests.max-in-flight = 1", durable: true);
        _ = full.Send();
        var caller = new CallingRequest("s", "b", mayHaveRun, "node1 7", 2);

        var result = await full.Router.SendAsync("s", RoutingRig.Key, default, new() { Caller = caller }, default);

        Assert.Equal((outcome, Reason.Overloaded), (result.Outcome, result.Reason));
    }

    [Theory]
    [InlineData("a.0123")] // a message
    [InlineData(null)] // a request
    public void WhatIsCalledThroughOthersHasTheSameNameEachTimeAndItsOrigin(string? origin)
    {
        var ids = new List<string>();
        for (var run = 0x1000; run < 0x1002; run++)
        {
            var name = origin is null ? "node1 7" : ParsedRequestId.FormatBackgroundCall("message 7", origin);
            var first = new CallingRequest("s", "b", mayHaveRun: false, name, run).NextId("t", "c", "one"u8);
            ids.Add(new CallingRequest("t", "c", mayHaveRun: false, first, run).NextId("u", "d", "two"u8));
        }

        Assert.Single(ids.Select(id => ParsedRequestId.Parse(id).CallName).Distinct());
        Assert.Equal(2, ids.Distinct().Count());
        Assert.All(ids, id => Assert.Equal(origin, ParsedRequestId.Parse(id).Origin));
    }

    [Theory]
    [InlineData("order-7")]
    [InlineData("node1 7")]
    [InlineData("~mine:7")]
    [InlineData("~0123-0 1f")]
    [InlineData("message 7\n")]
    public void OtherRequestsHaveNoOrigin(string id) => Assert.Null(ParsedRequestId.Parse(id).Origin);

    [Fact]
    public void WhatWasUnderWayAtAKilledOwnerGoesToItsStandInOnceItIsSilentForLong()
    {
        Send();
        _owner.IsSuspect = true;
        _rig.Router.OnConnectionLost(_owner, Taken, "reset");
        _rig.Pass(200);
        Assert.Empty(_rig.Preferred[1].Sent);

        _owner.IsAbsent = true;
        _rig.Pass(200);
        Assert.Equal([true], _rig.Preferred[1].MayHaveRun);
        Assert.Equal(_owner.RequestIds, _rig.Preferred[1].RequestIds);
    }

    [Fact]
    public void WhatAFrozenOwnerHasNotAnsweredGoesThereToo()
    {
        Send();
        _owner.IsSuspect = true;
        _rig.Router.RerouteFrom(_owner);
        Assert.Empty(_rig.Preferred[1].Sent);

        _owner.IsAbsent = true;
        _rig.Router.RerouteFrom(_owner);
        Assert.Equal([true], _rig.Preferred[1].MayHaveRun);
        Assert.Equal([_owner.LastId], _owner.Cancelled);
    }

    [Fact]
    public void TheStandInIsTheNextNodeThatIsWellAndCanDoIt()
    {
        var five = new RoutingRig(peers: 5, durable: true);
        var preferred = five.Preferred;
        (preferred[0].IsSuspect, preferred[0].IsAbsent) = (true, true);
        preferred[1].IsSuspect = true;
        preferred[2].IsDraining = true;
        preferred[3].CanStandIn = false;

        five.Router.SendAsync("s", RoutingRig.Key, "hello"u8.ToArray(), default, default).AsTask();

        Assert.Single(preferred[4].Sent);
        Assert.Matches("not responding .* stands in", five.Router.Explain("s", RoutingRig.Key)!.Rule);
    }

    [Fact]
    public void OnceTheOwnerIsBackItGetsItsRequests()
    {
        (_owner.IsSuspect, _owner.IsAbsent) = (true, true);
        Send();
        (_owner.IsSuspect, _owner.IsAbsent) = (false, false);
        Send();

        Assert.Single(_rig.Preferred[1].Sent);
        Assert.Single(_owner.Sent);
    }

    [Fact]
    public void NobodyStandsInForAnOwnerWhoseKeysAreInItsMemory()
    {
        var strict = new RoutingRig(strict: true);
        (strict.Preferred[0].IsSuspect, strict.Preferred[0].IsAbsent) = (true, true);

        _ = strict.Send();

        Assert.All(strict.Peers, peer => Assert.Empty(peer.Sent));
    }

    private Task<RequestResult> Send() => _rig.Router.SendAsync("s", RoutingRig.Key, "hello"u8.ToArray(), default, default).AsTask();
}
