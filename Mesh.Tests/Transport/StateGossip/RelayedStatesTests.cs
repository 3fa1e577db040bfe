using System.Collections.Frozen;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

/// <summary>Which relayed states count, and when.</summary>
public sealed class RelayedStatesTests
{
    private static readonly NodeIdentity Self = new("self", 1);
    private static readonly NodeIdentity Sender = new("teller", 2);
    private static readonly NodeIdentity Origin = new("origin", 3);
    private static readonly RingState Ring = new("s", 7, 1, true);

    private readonly FakeTimeProvider _clock = new();
    private readonly StateGossip _states;
    private readonly List<string> _received = [];

    public RelayedStatesTests()
    {
        _states = new StateGossip(_clock) { Self = Self, IsRelaying = true };
        _states.WatchRing("s", peer => _received.Add($"ring of {peer.Name}"));
        _states.NodeReceived += (peer, _) => _received.Add($"{peer.Name}");
        Keep(Self, Sender, Origin);
    }

    [Fact]
    public void AMembersWordIsHeardAndToldOn()
    {
        _states.Receive(Sender, new RelayedState<RingState>(Origin, new(Ring, 1)));
        _states.Receive(Sender, new RelayedState<NodeState>(Origin, new(NodeState.Well, 2)));

        Assert.Equal(Ring, _states.RingOf(Origin, "s")?.State);
        Assert.Equal(["ring of origin", "origin"], _received);
        Assert.Equal([new StateKey(Origin, ""), new StateKey(Origin, "s")], _states.TakePendingRelays().OrderBy(key => key.Service));
        Assert.Empty(_states.TakePendingRelays());
    }

    [Fact]
    public void WhatWasToldOnIsNoProofThatItsOriginLives()
    {
        _states.Receive(Sender, new RelayedState<NodeState>(Origin, new(NodeState.Well, 1)));
        Assert.Null(_states.LastReceivedAt(Origin));

        _states.Receive(Origin, new Versioned<NodeState>(NodeState.Well, 1));
        Assert.Equal(_clock.Monotonic(), _states.LastReceivedAt(Origin));
    }

    [Fact]
    public void WhatIsNotNewIsNeitherTakenNorToldOn()
    {
        _states.Receive(Sender, new RelayedState<RingState>(Origin, new(Ring, 5)));
        _states.TakePendingRelays();
        _received.Clear();

        _states.Receive(Sender, new RelayedState<RingState>(Origin, new(Ring with { Digest = 9 }, 5)));
        _states.Receive(Sender, new RelayedState<RingState>(Origin, new(Ring with { Digest = 9 }, 4)));
        _states.Receive(Origin, new Versioned<RingState>(Ring with { Digest = 9 }, 4)); // from an old connection of the origin itself

        Assert.Equal(Ring, _states.RingOf(Origin, "s")?.State);
        Assert.Empty(_states.TakePendingRelays());
    }

    [Fact]
    public void NobodyButAMemberTellsOnAndNobodyTellsOfThisNode()
    {
        _states.Receive(new NodeIdentity("stranger", 9), new RelayedState<RingState>(Origin, new(Ring, 1)));
        _states.Receive(Sender with { Incarnation = 9 }, new RelayedState<NodeState>(Origin, new(NodeState.Well, 1)));
        _states.Receive(Sender, new RelayedState<RingState>(Self, new(Ring, 1)));
        _states.Receive(Sender, new RelayedState<NodeState>(Self, new(NodeState.Well, 9)));
        Assert.Null(_states.ReceiveDigest(new NodeIdentity("stranger", 9), 1));

        Assert.Equal(0, _states.Peers);
        Assert.Empty(_received);
        Assert.Empty(_states.TakePendingRelays());
    }

    [Fact]
    public void State_OfANodeThatIsNotYetAMember_IsDeliveredWhenItJoins()
    {
        var newcomer = new NodeIdentity("newcomer", 4);
        _states.Receive(Sender, new RelayedState<RingState>(newcomer, new(Ring, 1)));
        Assert.Empty(_received);
        Assert.Empty(_states.TakePendingRelays());

        Keep(Self, Sender, Origin, newcomer);

        Assert.Equal(["ring of newcomer"], _received);
        Assert.Equal([new StateKey(newcomer, "s")], _states.TakePendingRelays());
    }

    [Fact]
    public void TheLastWordsOfWhoWasRemovedAreHeardAndToldOn()
    {
        Keep(Self, Sender);
        _states.Receive(Sender, new RelayedState<RingState>(Origin, new(Ring, 1)));

        Assert.Equal(["ring of origin"], _received);
        Assert.Equal([new StateKey(Origin, "s")], _states.TakePendingRelays());
    }

    [Fact]
    public void OfThoseWhoAreNoMembersOnlySoManyAreKept()
    {
        for (var i = 0; i < StateGossip.MaxOthers + 10; i++)
        {
            _states.Receive(Sender, new RelayedState<NodeState>(new NodeIdentity("invented", i), new(NodeState.Well, 1)));
        }

        Assert.Equal(StateGossip.MaxOthers + 3, _states.Peers); // as many as if the members were among them
        _states.Receive(Sender, new RelayedState<NodeState>(Origin, new(NodeState.Well, 1)));
        Assert.NotNull(_states.NodeOf(Origin));
    }

    [Fact]
    public void ALeaseThatIsToldOnHasComeNearerToItsEnd()
    {
        var fence = new Fence(new NodeIdentity("gone", 8), TimeSpan.FromSeconds(4));
        _states.Receive(Sender, new RelayedState<NodeState>(Origin, new(NodeState.Well with { Fences = [fence] }, 1)));
        _clock.Advance(TimeSpan.FromSeconds(1));

        var relayed = _states.RelayedNode(new StateKey(Origin, StateKey.TheNode))!.Value.Report.State;

        Assert.Equal(TimeSpan.FromSeconds(3), Assert.Single(relayed.Fences).LapsesIn);
    }

    [Fact]
    public void DigestsAreEqualWhereTheSameIsKnownInWhateverOrderItCame()
    {
        var other = new StateGossip(_clock) { Self = Origin, IsRelaying = true };
        other.RetainMembers(new[] { Self, Sender, Origin }.ToFrozenSet());
        other.Publish(Ring);
        _states.Receive(Sender, NodeTold());
        _states.Receive(Origin, other.OwnReport.Rings[0]);
        _states.Receive(Origin, other.OwnReport.Node);
        other.Receive(Self, _states.OwnReport.Node);
        Assert.NotNull(_states.ReceiveDigest(Origin, other.Digest.Whole));

        other.Receive(Sender, NodeTold());

        Assert.Null(_states.ReceiveDigest(Origin, other.Digest.Whole));
        Assert.Empty(_states.DifferingFrom(other.Digest.Sums));
    }

    [Fact]
    public void Digest_NodeHasLeft_ExcludesItsState()
    {
        var before = _states.Digest.Whole;
        _states.Receive(Sender, NodeTold());
        Assert.NotEqual(before, _states.Digest.Whole);

        Keep(Self, Origin);

        Assert.Equal(before, _states.Digest.Whole);
    }

    private static Versioned<NodeState> NodeTold() => new(NodeState.Well with { Draining = true }, 6);

    private void Keep(params NodeIdentity[] members) => _states.RetainMembers(members.ToFrozenSet());
}
