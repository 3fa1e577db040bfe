using System.Collections.Frozen;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

/// <summary>
/// Nodes that relay each other's states over a network that loses, repeats and reorders messages, as a seed decides. The network
/// can also be lossless.
/// </summary>
internal sealed class RelayRig
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Random _random;
    private readonly NodeIdentity[] _starts;
    private readonly Dictionary<NodeIdentity, StateGossip> _nodes;
    private readonly Dictionary<NodeIdentity, NodeIdentity[]> _neighbours;
    private readonly List<Action> _underWay = [];

    public RelayRig(int size, int seed)
    {
        _random = new Random(seed);
        var members = Members.Many(size, seed);
        _starts = members.Identities();
        _nodes = _starts.ToDictionary(node => node, node => new StateGossip(_clock) { Self = node, IsRelaying = true });
        _neighbours = _starts.ToDictionary(
            node => node, node => LinkPlan.Of(members, node, _ => false, fullMesh: 1).Peers.ToArray());
        foreach (var node in _nodes.Values)
        {
            node.RetainMembers(_starts.ToFrozenSet());
        }
    }

    /// <summary>The share of messages that is lost, from 0 to 1. The same share is repeated.</summary>
    public double Loss { get; set; }

    /// <summary>The number of entries that were sent.</summary>
    public int Sent { get; private set; }

    /// <summary>Descriptions of states that were replaced by older ones. It must stay empty.</summary>
    public List<string> Stale { get; } = [];

    public int InTransit => _underWay.Count;

    /// <summary>Changes the state of a random node.</summary>
    public void ChangeOne(int number)
    {
        var origin = _starts[_random.Next(_starts.Length)];
        _nodes[origin].Publish(new RingState("s", (ulong)number, number + 1, true));
        _nodes[origin].Publish(state => state with { Draining = !state.Draining });
        foreach (var neighbour in _neighbours[origin])
        {
            SendOwn(origin, neighbour);
        }
    }

    /// <summary>Delivers one of the messages in transit, in any order. Its receiver relays it.</summary>
    public void DeliverOne()
    {
        var index = _random.Next(_underWay.Count);
        var arrive = _underWay[index];
        _underWay.RemoveAt(index);
        arrive();
    }

    /// <summary>
    /// Simulates one second: each node sends its neighbours the digest of everything that it knows, and then what differs.
    /// </summary>
    public void Compare()
    {
        foreach (var (origin, states) in _nodes)
        {
            foreach (var neighbour in _neighbours[origin])
            {
                if (_nodes[neighbour].ReceiveDigest(origin, states.Digest.Whole) is { } sums)
                {
                    SendOwn(origin, neighbour);
                    Send(origin, neighbour, states.DifferingFrom(sums));
                }
            }
        }
    }

    /// <summary>Whether every node has the latest state of each.</summary>
    public bool IsInAgreement => _starts.All(origin => _starts.Where(other => other != origin).All(other =>
        _nodes[other].NodeOf(origin)?.Number == _nodes[origin].OwnReport.Node.Number
        && _nodes[other].RingOf(origin, "s")?.Number == _nodes[origin].OwnReport.Rings.Select(ring => (ulong?)ring.Number).SingleOrDefault()));

    /// <summary>Whether all nodes have the same digest.</summary>
    public bool HasOneDigest => _nodes.Values.Select(node => node.Digest.Whole).Distinct().Count() == 1;

    private void SendOwn(NodeIdentity from, NodeIdentity to)
    {
        var own = _nodes[from].OwnReport;
        var (node, rings) = (own.Node, own.Rings);
        Put(to, from, states =>
        {
            states.Receive(from, node);
            foreach (var ring in rings)
            {
                states.Receive(from, ring);
            }
        });
    }

    private void Send(NodeIdentity from, NodeIdentity to, StateKey[] matters)
    {
        foreach (var key in matters)
        {
            if (key.Service == StateKey.TheNode && _nodes[from].RelayedNode(key) is { } node)
            {
                Put(to, key.Origin, states => states.Receive(from, node));
            }
            else if (_nodes[from].RelayedRing(key) is { } ring)
            {
                Put(to, key.Origin, states => states.Receive(from, ring));
            }
        }
    }

    private void Put(NodeIdentity to, NodeIdentity origin, Action<StateGossip> hear)
    {
        Sent++;
        if (_random.NextDouble() < Loss)
        {
            return;
        }

        _underWay.Add(() => Arrive(to, origin, hear));
        if (_random.NextDouble() < Loss)
        {
            _underWay.Add(() => Arrive(to, origin, hear));
        }
    }

    private void Arrive(NodeIdentity to, NodeIdentity origin, Action<StateGossip> hear)
    {
        var states = _nodes[to];
        var before = (states.NodeOf(origin)?.Number, states.RingOf(origin, "s")?.Number);
        hear(states);
        if (states.NodeOf(origin)?.Number < before.Item1 || states.RingOf(origin, "s")?.Number < before.Item2)
        {
            Stale.Add($"{to} went back from {before} of {origin}");
        }

        var news = states.TakePendingRelays();
        foreach (var neighbour in _neighbours[to])
        {
            Send(to, neighbour, news);
        }
    }
}
