using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

/// <summary>
/// Seven nodes whose voters change while nodes are cut off, downed, killed and started again, and messages come late or never. Everything but the
/// network and the membership is what nodes run. One seed decides everything.
/// </summary>
internal sealed partial class VoterChangeSimulation
{
    private const int Nodes = 7;
    private const double Seconds = 60;

    private static readonly MeshOptions Options = TestOptions.Of();
    private static readonly HostPort[] Addresses = [.. Enumerable.Range(1, Nodes).Select(node => new HostPort($"n{node}", 4053))];

    private readonly Random _random;
    private readonly VoterRule _off;
    private readonly Action<string>? _log;
    private readonly PriorityQueue<Action, (double At, long Order)> _events = new();
    private readonly SimulatedVoter[] _nodes;
    private readonly HashSet<NodeIdentity> _downed = [];
    private readonly Dictionary<long, VoterList> _agreed = [];
    private readonly bool[] _isCut = new bool[Nodes]; // these reach each other, and nobody else
    private long _order;
    private string? _broken;

    /// <param name="seed">Decides everything that happens.</param>
    /// <param name="off">A rule to leave out.</param>
    /// <param name="log">Receives what happens, to find out why a seed fails.</param>
    public VoterChangeSimulation(int seed, VoterRule off = VoterRule.None, Action<string>? log = null)
    {
        (_random, _off, _log) = (new Random(seed), off, log);
        ImmutableArray<HostPort> seeds = [.. Addresses.Take(_random.Next(1, 6))];
        _nodes = [.. Addresses.Select(address => new SimulatedVoter(
            Options.Node with { Hostname = address.Host, Port = address.Port, Seeds = seeds }, Options.Lease, () => Now, off))];
        _agreed[0] = new(0, seeds);
        Array.ForEach(_nodes, node => node.Start());
        ApplyViews();
        for (var node = 0; node < Nodes; node++)
        {
            var own = node;
            After(_random.NextDouble(), () => Ping(own));
            After(_random.NextDouble(), () => Publish(own));
        }

        After(5, Disturb);
        After(5 + _random.NextDouble(), Change);
    }

    /// <summary>The true time in seconds.</summary>
    public double Now { get; private set; }

    /// <summary>How many lists were agreed on, besides the configured one.</summary>
    public int Changes => _agreed.Count - 1;

    /// <summary>How often a node had no lease according to others, and had one a moment before.</summary>
    public int Fenced { get; private set; }

    /// <summary>Runs the simulation. Returns what went wrong, or null.</summary>
    public string? Run()
    {
        while (_broken is null && _events.TryDequeue(out var happens, out var priority) && priority.At < Seconds)
        {
            Now = priority.At;
            happens();
            CheckLeases();
        }

        return _broken;
    }

    /// <summary>Nobody may regard a node as without a lease, and have one itself, while that node has one.</summary>
    private void CheckLeases()
    {
        foreach (var holder in _nodes)
        {
            if (!holder.IsRunning || !holder.IsDowned)
            {
                continue;
            }

            var holds = holder.Leases.Own.Holds(holder.Clock.Monotonic());
            foreach (var other in _nodes.Where(other => other != holder && other.IsRunning))
            {
                if (other.Leases.Own.Holds(other.Clock.Monotonic()) && other.Leases.Fences.HasExpired(holder.Identity, other.Clock.Monotonic()))
                {
                    Fenced++;
                    _broken ??= holds
                        ? $"at {Now:0.000} s {holder.Identity} ({holder.Describe()}) has a lease, and {other.Identity} ({other.Describe()}) has its keys"
                        : null;
                }
            }
        }
    }

    /// <summary>However the network is cut, two sides must not both have a majority by the newest list that each knows.</summary>
    private void CheckMajorities(VoterList list)
    {
        if (!_agreed.TryAdd(list.Number, list) && _agreed[list.Number] != list)
        {
            _broken ??= $"list {list.Number} is [{_agreed[list.Number]}], and [{list}]";
        }

        for (var side = 1; side < 1 << (Nodes - 1); side++)
        {
            if (HasMajority(side) && HasMajority(~side))
            {
                _broken ??= $"at {Now:0.000} s two sides have a majority: {string.Join("; ", _nodes.Select(node => node.Describe()))}";
            }
        }
    }

    private bool HasMajority(int side)
    {
        VoterList? newest = null;
        for (var node = 0; node < Nodes; node++)
        {
            if ((side >> node & 1) != 0 && (newest is null || _nodes[node].Stored.IsNewerThan(newest)))
            {
                newest = _nodes[node].Stored;
            }
        }

        var there = newest?.Addresses.Count(voter => (side >> Array.IndexOf(Addresses, voter) & 1) != 0) ?? 0;
        return newest is not null && there >= Voters.Majority(newest.Addresses.Length);
    }

    private void Ping(int own)
    {
        var (node, start) = (_nodes[own], _nodes[own].Starts);
        After(0.5 + _random.NextDouble(), () => Ping(own));
        if (!node.IsRunning)
        {
            return;
        }

        var (sentAt, list, leases, identity) = (node.Clock.Monotonic(), node.Leases.Voters.List, node.Leases, node.Identity);
        foreach (var address in list.Addresses.Where(address => address != node.Address))
        {
            var (index, voter) = (leases.Voters.IndexOf(address), _nodes[Array.IndexOf(Addresses, address)]);
            Send(own, Array.IndexOf(Addresses, address), () =>
            {
                var number = _off == VoterRule.SameList ? voter.Leases.Voters.List.Number : list.Number;
                if (voter.Leases.Grants.TryGrant(identity, voter.Clock.Monotonic(), number))
                {
                    if (node.IsDowned)
                    {
                        Log($"{voter.Identity} still grants {identity} a lease by list {number}");
                    }

                    Send(Array.IndexOf(Addresses, address), own, () =>
                    {
                        if (node.Starts == start)
                        {
                            leases.Own.Granted(index, sentAt, node.Clock.Monotonic());
                        }
                    });
                }
            });
        }
    }

    private void Publish(int own)
    {
        After(0.5 + _random.NextDouble(), () => Publish(own));
        PublishNow(own);
    }

    private void PublishNow(int own)
    {
        var node = _nodes[own];
        if (!node.IsRunning)
        {
            return;
        }

        var state = node.ReadState();
        for (var other = 0; other < Nodes; other++)
        {
            var receiver = other;
            if (receiver != own)
            {
                Send(own, receiver, () =>
                {
                    var before = _nodes[receiver].Leases.Voters.List;
                    _nodes[receiver].Receive(node.Address, state);
                    OnChanged(receiver, before);
                });
            }
        }
    }

    private void OnChanged(int own, VoterList before)
    {
        if (_nodes[own].Leases.Voters.List is var list && list != before)
        {
            Log($"{_nodes[own].Identity} has list {list.Number} [{list}]");
            CheckMajorities(list);
            PublishNow(own);
        }
    }

    private void Disturb()
    {
        After(_random.NextDouble() * 6, Disturb);
        var victim = _random.Next(Nodes);
        switch (_random.Next(4))
        {
            case 0:
                var cut = _random.Next(1 << Nodes);
                for (var node = 0; node < Nodes; node++)
                {
                    _isCut[node] = (cut >> node & 1) != 0;
                }

                After(_random.NextDouble() * 10, () => Array.Clear(_isCut));
                break;
            case 1:
                Down(victim);
                break;
            case 2 when _nodes[victim].IsRunning:
                _nodes[victim].Stop();
                Down(victim);
                After(_random.NextDouble() * 5, () => Restart(victim));
                break;
        }
    }

    /// <summary>The cluster downs a node, rightly or not. It takes until it is removed that all others know.</summary>
    private void Down(int victim)
    {
        var identity = _nodes[victim].Identity;
        if (!_downed.Add(identity))
        {
            return;
        }

        _nodes[victim].IsDowned = true;
        Log($"{identity} is downed");

        for (var node = 0; node < Nodes; node++)
        {
            var (other, start) = (_nodes[node], _nodes[node].Starts);
            if (node != victim)
            {
                After(_random.NextDouble() * (_random.Next(3) == 0 ? 12 : 1), () =>
                {
                    if (other.Starts == start && other.IsRunning)
                    {
                        Log($"{other.Identity} fences {identity}");
                        other.Fence(identity);
                    }
                });
            }
        }

        After(_random.NextDouble() * 20, () => Restart(victim));
    }

    private void Restart(int victim)
    {
        if (!_nodes[victim].IsRunning || _nodes[victim].IsDowned)
        {
            _nodes[victim].Start();
            Log($"{_nodes[victim].Identity} starts with list {_nodes[victim].Leases.Voters.List.Number}");
            ApplyViews();
        }
    }

    /// <summary>A node that starts becomes Up when it knows who was downed before.</summary>
    private void ApplyViews()
    {
        MeshMember[] members = [.. _nodes.Where(node => node.IsRunning).Select(node => LeaseGrantorTests.Member(node.Identity, MemberStatus.Up))];
        foreach (var node in _nodes.Where(node => node.IsRunning))
        {
            node.ApplyView(LeaseGrantorTests.View(MemberStatus.Up, members), _downed);
        }
    }

    private void Send(int from, int to, Action arrives)
    {
        if (_isCut[from] == _isCut[to] && _random.Next(20) > 0)
        {
            After(_random.Next(20) == 0 ? _random.NextDouble() * 15 : _random.NextDouble() * 0.05, () =>
            {
                if (_nodes[to].IsRunning)
                {
                    arrives();
                }
            });
        }
    }

    private void Log(string text) => _log?.Invoke($"{Now:00.000} {text}");

    private void After(double seconds, Action happens) => _events.Enqueue(happens, (Now + seconds, ++_order));
}
