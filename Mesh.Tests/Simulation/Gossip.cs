using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Tests.Simulation;

/// <summary>
/// Simulates Akka's membership: one history of changes that spreads from node to node, the leader's actions, and joining.
/// <see cref="Observers"/> decides who can see whom, and who is downed for it.
/// </summary>
internal sealed class Gossip
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LeaderTick = TimeSpan.FromSeconds(1);

    private readonly World _world;
    private readonly Deployment _deployment;
    private readonly SeededRandom _random;
    private readonly List<Change> _changes = [];
    private readonly Dictionary<UniqueAddress, MeshMember> _members = [];
    private readonly List<SimProcess> _joining = [];
    private TimeSpan _ledAt;

    public Gossip(World world, Network network, Deployment deployment)
    {
        (_world, _deployment) = (world, deployment);
        _random = world.Random.Fork();
        Observers = new Observers(world, network, this);
        world.After(Tick, Step);
    }

    public Observers Observers { get; }

    /// <summary>Called when a process learns that the cluster has downed it, or downs itself.</summary>
    public Action<SimProcess>? Downed { get; set; }

    /// <summary>The members on which all nodes agree in the end.</summary>
    public IEnumerable<MeshMember> Members => _members.Values;

    /// <summary>How many of the changes each process knows.</summary>
    public Dictionary<SimProcess, int> Known { get; } = [];

    /// <summary>The live processes that know that they are members.</summary>
    public IEnumerable<SimProcess> Live => Known.Keys.Where(process => process.IsAlive);

    public int Count => _changes.Count;

    /// <summary>Adds a process that wants to join.</summary>
    public void Join(SimProcess process) => _joining.Add(process);

    /// <summary>Makes these processes a cluster from the start.</summary>
    public void Form(IReadOnlyCollection<SimProcess> processes)
    {
        foreach (var process in processes)
        {
            Append(MemberOf(process, MemberStatus.Up));
        }

        foreach (var process in processes)
        {
            _joining.Remove(process);
            Known[process] = 0;
            Learn(process, _changes.Count);
        }
    }

    /// <summary>Marks members as down. They are removed when the other members know it.</summary>
    public void Down(SimProcess decider, IEnumerable<UniqueAddress> nodes)
    {
        foreach (var node in nodes.Where(node => _members.TryGetValue(node, out var known) && known.Status != MemberStatus.Down))
        {
            Append(_members[node] with { Status = MemberStatus.Down });
        }

        Learn(decider, _changes.Count);
    }

    /// <summary>Lets a member leave.</summary>
    public void Leave(SimProcess process)
    {
        if (_members.TryGetValue(process.Address, out var member) && member.Status == MemberStatus.Up)
        {
            Append(member with { Status = MemberStatus.Leaving });
            Learn(process, _changes.Count);
        }
    }

    public bool IsMember(SimProcess process) => _members.ContainsKey(process.Address);

    private void Step()
    {
        _world.After(Tick, Step);
        foreach (var gone in Known.Keys.Where(process => !process.IsAlive).ToArray())
        {
            Known.Remove(gone);
        }

        _joining.RemoveAll(process => !process.IsAlive);
        Forget();
        Observers.Step();
        Spread();
        if (_world.Now - _ledAt >= LeaderTick)
        {
            _ledAt = _world.Now;
            Lead();
        }
    }

    /// <summary>
    /// Undoes what nobody alive knows when all members are down by it: they go on as if it had not happened. While others are there, the leader
    /// learns it.
    /// </summary>
    private void Forget()
    {
        var most = Known.Values.DefaultIfEmpty(_changes.Count).Max();
        if (most == _changes.Count || Live.Any(IsCounting))
        {
            return;
        }

        _world.Trace.Add($"gossip: nobody knows the last {_changes.Count - most} changes any more");
        var known = _changes[..most];
        _changes.Clear();
        _members.Clear();
        known.ForEach(Add);
    }

    private void Spread()
    {
        foreach (var process in Live.Where(process => !process.IsFrozen).ToArray())
        {
            var peers = Live.Where(peer => peer != process && Observers.CanTalk(process, peer)).ToArray();
            if (peers.Length > 0 && _random.Chance(0.6) && _random.Pick(peers) is var peer && Known[peer] > Known[process])
            {
                Learn(process, Known[peer]);
            }
        }
    }

    /// <summary>Acts as the leader, once every member that counts knows all earlier changes.</summary>
    private void Lead()
    {
        Reform();
        var counting = Live.Where(IsCounting).ToArray();
        // A process that knew more may have died, and its knowledge with it. The most that is known is then what all agree on.
        var leader = counting.Where(process => !process.IsFrozen).MaxBy(process => Known[process]);
        if (leader is null || (counting.Any(process => Known[process] > Known[leader])))
        {
            return;
        }

        Learn(leader, _changes.Count);
        Replace(leader);
        var awaited = _members.Values.Where(member => member.Status is not MemberStatus.Down).Select(member => member.Node);
        if (awaited.All(node => counting.Any(process => process.Address.Equals(node) && Known[process] == _changes.Count))
            && Observers.UnreachableTo(leader).All(node => !_members.TryGetValue(node, out var known) || known.Status == MemberStatus.Down))
        {
            Act(leader);
        }
    }

    private bool IsCounting(SimProcess process) =>
        _members.TryGetValue(process.Address, out var member) && member.Status is not MemberStatus.Down;

    private void Act(SimProcess leader)
    {
        foreach (var member in _members.Values.ToArray())
        {
            switch (member.Status)
            {
                case MemberStatus.Down or MemberStatus.Exiting:
                    Append(member, removed: true);
                    break;
                case MemberStatus.Leaving:
                    Append(member with { Status = MemberStatus.Exiting });
                    break;
            }
        }

        foreach (var process in _joining.Where(process => Observers.CanTalk(leader, process)).ToArray())
        {
            if (_members.Values.All(member => member.Name != process.Machine.Name))
            {
                Append(MemberOf(process, MemberStatus.Up));
                _joining.Remove(process);
                Known[process] = 0;
                Learn(process, _changes.Count);
            }
        }

        Learn(leader, _changes.Count);
    }

    /// <summary>Downs the old incarnation of a node that has restarted at the same address.</summary>
    private void Replace(SimProcess leader)
    {
        foreach (var process in _joining.Where(process => Observers.CanTalk(leader, process)))
        {
            Down(leader, _members.Values.Where(member => member.Name == process.Machine.Name).Select(member => member.Node).ToArray());
        }
    }

    /// <summary>Lets a majority of voters form another cluster when no member of this one is left.</summary>
    private void Reform()
    {
        if (Live.Any() || _joining.Count(process => process.Machine.IsVoter && !process.IsFrozen) <= _deployment.Voters / 2)
        {
            return;
        }

        _world.Trace.Add($"a new cluster is formed");
        _changes.Clear();
        _members.Clear();
        Known.Clear();
        Form(_joining.Where(process => !process.IsFrozen).ToArray());
    }

    private void Append(MeshMember member, bool removed = false)
    {
        _world.Trace.Add($"gossip: {member.Name}#{member.Incarnation:x8} is {(removed ? "removed" : member.Status)}");
        Add(new Change(member, removed));
    }

    private void Add(Change change)
    {
        _changes.Add(change);
        if (change.IsRemoval)
        {
            _members.Remove(change.Member.Node);
        }
        else
        {
            _members[change.Member.Node] = change.Member;
        }
    }

    /// <summary>Informs the process of all changes up to this one, the next time that it runs.</summary>
    private void Learn(SimProcess process, int upTo)
    {
        var news = _changes[Known[process]..upTo];
        Known[process] = upTo;
        if (news.Count == 0)
        {
            return;
        }

        process.Schedule(TimeSpan.Zero, () =>
        {
            process.OnMembership(state => news.Aggregate(state, (now, change) => change.ApplyTo(now)));
            foreach (var change in news.Where(change => change.IsRemoval && !change.Member.Node.Equals(process.Address)))
            {
                process.Duties.OnRemoved(change.Member.Identity);
            }

            if (news.Any(change => change.Member.Node.Equals(process.Address)
                && (change.IsRemoval || change.Member.Status == MemberStatus.Down)))
            {
                Downed?.Invoke(process);
            }
        });
    }

    private MeshMember MemberOf(SimProcess process, MemberStatus status) => MemberRoles.Read(
        process.Address,
        status,
        reachable: true,
        _deployment.GetRoles(process.Runtime.Options.Node),
        "1.0.0");

    private sealed record Change(MeshMember Member, bool IsRemoval)
    {
        public MembershipState ApplyTo(MembershipState state) =>
            IsRemoval ? state.Without(Member.Node) : state.With(Member);
    }
}
