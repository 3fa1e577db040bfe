using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Membership;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>
/// The nodes, and which of them serves each key. In calm a key is released before another node gets it. After faults it is not: then two nodes
/// serve it, and only the store keeps them apart.
/// </summary>
internal sealed class KeyOwners
{
    private static readonly TimeSpan RenewInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromMilliseconds(800); // ends before others replace a silent node
    private static readonly Ring NoRing = Ring.Build([new RingMember("any", 1)], 1);

    private readonly World _world;
    private readonly SeededRandom _random;
    private readonly Dictionary<string, BankNode?> _owners;
    private readonly Dictionary<string, BankNode> _releasing = []; // who has keys that have no owner until it has stopped them
    private readonly Dictionary<string, BankNode> _rivals = []; // second nodes that callers may ask, too
    private readonly Dictionary<string, BankNode> _nodes = []; // by name
    private ImmutableSortedSet<string> _silent = [];

    public KeyOwners(World world, IEnumerable<string> keys)
    {
        (_world, _random) = (world, world.Random.Fork());
        _owners = keys.ToDictionary(key => key, _ => (BankNode?)null);
        world.After(TimeSpan.Zero, Renew);
    }

    public IReadOnlyCollection<string> Keys => _owners.Keys;

    /// <summary>Keys that two nodes with a lease have served at the same time: their readers may have seen what was no longer true.</summary>
    public HashSet<string> Contested { get; } = [];

    /// <summary>The cluster, as all nodes see it.</summary>
    public MeshView View { get; private set; } = MeshView.Empty;

    public IReadOnlyList<BankNode> Live => [.. _nodes.Values.Where(node => node.IsAlive)];

    /// <summary>Returns the node that a request is sent to; null while there is none.</summary>
    public BankNode? NodeOf(string key) => _rivals.TryGetValue(key, out var rival) && _random.Chance(0.5) ? rival : _owners[key];

    /// <summary>Adds a node that has started, or started again, and gives it its share of the keys.</summary>
    public void Add(BankNode node)
    {
        _nodes[node.Name] = node;
        SetSilent(_silent.Remove(node.Name));
        GiveFree(node);
        foreach (var key in Keys.Where(_ => _random.Chance(1.0 / Live.Count)).ToArray())
        {
            Move(key, node);
        }
    }

    /// <summary>Moves a key in an orderly way: it is released first.</summary>
    public void Move(string key, BankNode to)
    {
        if (_owners[key] is { } from && from != to)
        {
            _world.Trace.Add($"{from.Name} is to release {key}");
            (_owners[key], _releasing[key]) = (null, from);
            from.Schedule(TimeSpan.Zero, () => _ = ReleaseAsync());

            async Task ReleaseAsync()
            {
                await from.LoseAsync(key);
                _world.After(TimeSpan.Zero, () =>
                {
                    if (_releasing.GetValueOrDefault(key) == from)
                    {
                        _releasing.Remove(key);
                        Give(key, to);
                    }
                });
            }
        }
    }

    /// <summary>Called when a node is dead, or has been silent for so long that others take its keys.</summary>
    public void Replace(BankNode lost)
    {
        if (_nodes[lost.Name] != lost || lost is { IsAlive: true, IsFrozen: false })
        {
            return; // it has been started again, or has gone on
        }

        if (lost.IsAlive && _world.Now <= lost.LeaseEnd)
        {
            _world.After(RenewInterval, () => Replace(lost));
            return;
        }

        SetSilent(_silent.Add(lost.Name));
        foreach (var key in Keys.Where(key => _owners[key] == lost || _releasing.GetValueOrDefault(key) == lost).ToArray())
        {
            _releasing.Remove(key);
            _owners[key] = null;
            Give(key, lost);
        }
    }

    /// <summary>Called when a node that was silent answers again: a moment later it hears that it has lost its keys.</summary>
    public void Return(BankNode node)
    {
        if (_nodes[node.Name] != node || !node.IsAlive)
        {
            return;
        }

        _world.After(_random.SecondsByScale(0.001, 1), () =>
        {
            foreach (var key in Keys.Where(key => _owners[key] != node && _rivals.GetValueOrDefault(key) != node))
            {
                Take(key, node);
            }

            SetSilent(_silent.Remove(node.Name));
            GiveFree(node);
        });
    }

    /// <summary>Lets a second node serve a key, too.</summary>
    public void Contest(string key, BankNode rival)
    {
        _world.Trace.Add($"{rival.Name} serves {key}, too");
        Contested.Add(key);
        _rivals[key] = rival;
        rival.Schedule(TimeSpan.Zero, () => rival.Gain(key));
    }

    /// <summary>Ends that.</summary>
    public void Settle(string key)
    {
        if (_rivals.Remove(key, out var rival) && rival != _owners[key])
        {
            Take(key, rival);
            if (_owners[key] is { } owner)
            {
                owner.Schedule(TimeSpan.Zero, () => owner.Gain(key)); // it has to look what the other one has changed
            }
        }
    }

    /// <summary>Renews the leases of the nodes that answer.</summary>
    private void Renew()
    {
        _world.After(RenewInterval, Renew);
        foreach (var node in Live.Where(node => !node.IsFrozen && !_silent.Contains(node.Name)))
        {
            node.Renew(_world.Now + LeaseDuration);
        }
    }

    /// <summary>Gives a key to a node, or to another one if that is not there.</summary>
    private void Give(string key, BankNode node)
    {
        var there = Live.Where(one => !_silent.Contains(one.Name)).ToArray();
        if (there.Length == 0)
        {
            return; // until a node starts, or returns
        }

        var owner = there.Contains(node) ? node : _random.Pick(there);
        _world.Trace.Add($"{owner.Name} gets {key}");
        _owners[key] = owner;
        owner.Schedule(TimeSpan.Zero, () => owner.Gain(key));
    }

    private void GiveFree(BankNode node)
    {
        foreach (var key in Keys.Where(key => _owners[key] is null && !_releasing.ContainsKey(key)).ToArray())
        {
            Give(key, node);
        }
    }

    private static void Take(string key, BankNode node) => node.Schedule(TimeSpan.Zero, () => _ = node.LoseAsync(key));

    private void SetSilent(ImmutableSortedSet<string> silent)
    {
        _silent = silent;
        ImmutableArray<MeshMember> members = [.. _nodes.Values.Select(node => node.Member with { Reachable = !silent.Contains(node.Name) })];
        var services = members.SelectMany(member => member.Services).Distinct()
            .ToFrozenDictionary(name => name, name => new ServiceView(name, NoRing, 1, members));
        View = MeshView.Empty with { Members = members, Services = services };
    }
}
