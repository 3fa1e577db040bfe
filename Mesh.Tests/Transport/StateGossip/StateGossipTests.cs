using System.Collections.Frozen;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

public sealed class StateGossipTests
{
    private static readonly RingState Ring = new("s", 7, 1, true);

    private readonly FakeTimeProvider _clock = new();
    private readonly StateGossip _states;
    private ulong _numbers;

    public StateGossipTests() => _states = new(_clock);

    [Fact]
    public void WhatWasToldLastCounts()
    {
        _states.Receive(Peer(1), Told(Ring));
        _clock.Advance(TimeSpan.FromSeconds(1));
        _states.Receive(Peer(1), Told(Ring with { Term = 2 }));

        Assert.Equal(new Received<RingState>(Ring with { Term = 2 }, _clock.Monotonic(), 2), _states.RingOf(Peer(1), "s"));
        Assert.Null(_states.RingOf(Peer(1), "t"));
        Assert.Null(_states.RingOf(Peer(2), "s"));
        Assert.Null(_states.NodeOf(Peer(1)));
    }

    [Fact]
    public void OnlyAChangeIsOne()
    {
        var changes = 0;
        _states.Changed += () => changes++;

        _states.Publish(Ring);
        _states.Publish(Ring);
        _states.Publish(own => own);
        Assert.Equal(1, changes);

        _states.Publish(Ring with { Released = false });
        _states.Publish(own => own with { Draining = true });
        Assert.Equal(3, changes);
    }

    [Fact]
    public void WhatARemovedNodeToldIsKeptForFiveMinutes()
    {
        _states.Receive(Peer(1), Told(Ring));
        _states.Receive(Peer(2), Told(NodeState.Well));
        _clock.Advance(StateGossip.KeptFor);
        _states.RetainMembers([]);
        Assert.Equal(2, _states.Peers);

        _clock.Advance(TimeSpan.FromMilliseconds(1));
        _states.RetainMembers(new[] { Peer(2) }.ToFrozenSet());
        Assert.Null(_states.RingOf(Peer(1), "s"));
        Assert.NotNull(_states.NodeOf(Peer(2)));
    }

    [Fact]
    public void OfTooManyTheOldestThatIsNoMemberIsForgotten()
    {
        _states.RetainMembers(new[] { Peer(0) }.ToFrozenSet());
        for (var i = 0; i <= StateGossip.MaxPeers; i++)
        {
            _states.Receive(Peer(i), Told(Ring));
            _clock.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(StateGossip.MaxPeers, _states.Peers);
        Assert.NotNull(_states.RingOf(Peer(0), "s"));
        Assert.Null(_states.RingOf(Peer(1), "s"));
    }

    [Fact]
    public void APeerThatTellsOfMoreServicesThanThereCanBeBreaksTheProtocol()
    {
        for (var i = 0; i < PeerReport.MaxRings; i++)
        {
            _states.Receive(Peer(1), Told(Ring with { Service = $"s{i}" }));
        }

        _states.Receive(Peer(1), Told(Ring with { Service = "s0", Term = 9 }));
        Assert.Throws<WireProtocolException>(() => _states.Receive(Peer(1), Told(Ring with { Service = "one-more" })));
        Assert.Equal(9, _states.RingOf(Peer(1), "s0")!.Value.State.Term);
    }

    private Versioned<T> Told<T>(T state) => new(state, ++_numbers);

    private static NodeIdentity Peer(int incarnation) => new("node", incarnation);
}
