using Akka.Cluster;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>
/// A model of Akka.Cluster on one node: gossip with every reachable member in each tick, a failure detector with a fixed timeout, the leader's
/// actions, and the split brain resolver. A member is unreachable if this node, or a member that this node hears, does not hear it.
/// </summary>
internal sealed class MembershipModel(SimReplica self, ReplicaWorld world)
{
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(7);

    /// <summary>How long all other members must be reachable before the leader removes a member that was marked as Down.</summary>
    public static readonly TimeSpan ConvergenceTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan UnreachableAfter = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan GossipTime = TimeSpan.FromSeconds(0.5);

    private readonly OrderedDictionary<SimReplica, MemberStatus> _members = [];
    private readonly Dictionary<SimReplica, TimeSpan> _heardAt = [];
    private readonly HashSet<SimReplica> _removed = [];
    private readonly Dictionary<MembershipModel, int> _mergedVersions = []; // without them, a tick of 100 nodes takes a million steps
    private readonly RemovalDelay _removalDelay = new(StableAfter, world.Safeguards);
    private HashSet<SimReplica> _silent = [];
    private (string Unreachable, TimeSpan Since) _stable = ("", TimeSpan.Zero);
    private int _version;
    private TimeSpan _divergedAt;
    private TimeSpan _leavesAt = TimeSpan.MaxValue;

    /// <summary>Whether the process may exit. A node whose leave the cluster does not confirm exits after a timeout.</summary>
    public bool HasLeft => _removed.Contains(self) || _members.Count == 0 || Now >= _leavesAt;

    private TimeSpan Now => world.Clock.Monotonic();

    public void Join(SimReplica? member)
    {
        if (member == self)
        {
            Advance(self, MemberStatus.Joining);
        }
        else if (member?.Membership is { _members.Count: > 0 } other && !other._removed.Contains(self))
        {
            other.Remove(other._members.Keys.Where(former => former != self && former.Address == self.Address));
            other.Advance(self, MemberStatus.Joining);
            Merge(other);
        }
    }

    public void Leave()
    {
        _leavesAt = Now + TimeSpan.FromSeconds(8);
        if (_members.ContainsKey(self))
        {
            Advance(self, MemberStatus.Leaving);
        }
    }

    public void Down(Akka.Actor.Address address)
    {
        // The caller's view can still have a member that the resolver has just removed.
        if (_members.Keys.FirstOrDefault(member => member.Member.Address == address) is { } known)
        {
            Advance(known, MemberStatus.Down);
        }
    }

    public void DownSelf() => _leavesAt = Now;

    /// <summary>Whether this node itself does not hear a member.</summary>
    public bool IsSuspect(MeshMember member) => _silent.Any(peer => peer.Member.Node == member.Node);

    /// <summary>Whether a member has received this node's gossip. Akka ignores the gossip of a node that it does not know.</summary>
    public bool IsKnownTo(MeshMember member) =>
        _members.Keys.FirstOrDefault(peer => peer.Member.Node == member.Node) is { } known
        && IsConnectedTo(known) && known.Membership._members.ContainsKey(self);

    /// <summary>Runs one tick, and returns the node's view.</summary>
    public MeshView Tick()
    {
        foreach (var peer in _members.Keys.Where(peer => peer != self).ToArray())
        {
            Gossip(peer);
        }

        _silent = [.. _members.Keys.Where(member => member != self && Now - _heardAt.GetValueOrDefault(member, Now) >= UnreachableAfter)];
        var reported = _members.Keys.Where(Hears).SelectMany(peer => peer.Membership._silent).Concat(_silent).ToHashSet();
        SimReplica[] unreachable = [.. _members.Keys.Where(member => member != self && reported.Contains(member))];
        var leader = _members.Keys.Except(unreachable).OrderBy(member => _members[member] == MemberStatus.Joining).ThenBy(member => member.Host).FirstOrDefault();
        var members = _members.Select(member => member.Key.Member with { Status = member.Value, Reachable = !unreachable.Contains(member.Key) }).ToArray();
        var view = MeshView.Empty with { Self = members.FirstOrDefault(member => member.Node == self.Member.Node), Members = [.. members], Leader = leader?.Member.Address };

        var names = string.Join(' ', unreachable.Select(member => member.Member.Name));
        _stable = names == _stable.Unreachable ? _stable : (names, Now);
        _divergedAt = unreachable.Any(member => _members[member] != MemberStatus.Down) ? Now : _divergedAt;
        if (view.Self?.Status == MemberStatus.Down)
        {
            self.End(ExitCode.Removed, "marked as Down");
        }
        else if (leader == self && unreachable.Length > 0 && Now - _divergedAt >= ConvergenceTime)
        {
            Remove(unreachable);
        }
        else if (leader == self && unreachable.Length == 0)
        {
            Lead();
        }
        else if (leader == self && Now - _stable.Since >= StableAfter)
        {
            Resolve(view, unreachable);
        }

        return view;
    }

    private bool Hears(SimReplica peer) => peer != self && _heardAt.TryGetValue(peer, out var heardAt) && Now - heardAt < GossipTime;

    /// <summary>Whether gossip reaches a member, directly or through another member.</summary>
    private bool IsConnectedTo(SimReplica member) =>
        Hears(member) || _members.Keys.Any(peer => Hears(peer) && peer.Membership.Hears(member));

    private void Gossip(SimReplica peer)
    {
        _heardAt.TryAdd(peer, Now);
        if (world.Connect(self, peer.Address) != peer)
        {
            return;
        }

        if (!peer.Membership._removed.Contains(self))
        {
            _heardAt[peer] = Now;
            Merge(peer.Membership);
        }
        else
        {
            _version += _removed.Add(self) ? 1 : 0;
            if (!self.IsLeaving)
            {
                self.End(ExitCode.Removed, "removed");
            }
        }
    }

    private void Merge(MembershipModel other)
    {
        if (_mergedVersions.GetValueOrDefault(other) == other._version)
        {
            return;
        }

        _mergedVersions[other] = other._version;
        Remove(other._removed);
        foreach (var (member, status) in other._members.Where(member => !_removed.Contains(member.Key)))
        {
            Advance(member, status);
        }
    }

    private void Advance(SimReplica member, MemberStatus status)
    {
        if (!_members.TryGetValue(member, out var known) || known < status)
        {
            _members[member] = status;
            _version++;
        }
    }

    private void Lead()
    {
        foreach (var (member, _) in _members.Where(member => member.Value == MemberStatus.Joining && IsKnownToAll(member.Key)).ToArray())
        {
            Advance(member, MemberStatus.Up);
        }

        Remove(_members.Where(member => member.Value == MemberStatus.Leaving && member.Key != self).Select(member => member.Key));
        if (_members.GetValueOrDefault(self) == MemberStatus.Leaving)
        {
            foreach (var member in _members.Keys.ToArray())
            {
                member.Membership.Remove([self]);
            }
        }
    }

    /// <summary>Akka's leader promotes a node only after every full member has seen the gossip with that node.</summary>
    private bool IsKnownToAll(SimReplica joiner) =>
        _members.All(member => member.Value != MemberStatus.Up || member.Key.Membership._members.ContainsKey(joiner));

    /// <summary>Does what Akka's resolver does with <see cref="LargestSideLease"/>.</summary>
    private void Resolve(MeshView view, SimReplica[] unreachable)
    {
        SimReplica[] connected = [.. unreachable.Where(IsConnectedTo)];
        if (self.Directory.Settled is not { } listing)
        {
            _stable.Since = Now;
        }
        else if (RemovalDelay.IsAnyRunning(listing, view.Members.Where(member => !member.Reachable), HasSeenGossip)
            && _removalDelay.TryPostpone(Now))
        {
            _stable.Since = Now;
        }
        else if (!Sides.IsOnLargestSide(listing, [.. view.Members.Where(member => member.Reachable || HasSeenGossip(member))]))
        {
            Down(_members.Keys.Except(unreachable));
        }
        else
        {
            // Akka calls these members indirectly connected, and downs both ends of each broken connection.
            Down(connected.Any(_silent.Contains) ? [.. connected, self] : connected);
            Remove(unreachable);
        }

        bool HasSeenGossip(MeshMember member) => connected.Any(peer => peer.Member.Node == member.Node);

        static void Down(IEnumerable<SimReplica> members)
        {
            foreach (var member in members)
            {
                member.End(ExitCode.Removed, "downed by the resolver");
            }
        }
    }

    private void Remove(IEnumerable<SimReplica> members)
    {
        foreach (var member in members.ToArray())
        {
            _members.Remove(member);
            _version += _removed.Add(member) ? 1 : 0;
        }
    }
}
