using Akka.Cluster;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>Derives events from successive views of the members. Not thread-safe.</summary>
internal sealed class MembershipEvents
{
    private readonly Dictionary<NodeIdentity, TimeSpan> _unreachable = [];
    private Dictionary<NodeIdentity, MeshMember> _members = [];
    private bool _isMember;

    /// <summary>Returns the events of a view; none for a node's first view, which shows the initial state.</summary>
    /// <param name="view">The view.</param>
    /// <param name="now">The current time, on a monotonic clock.</param>
    public IReadOnlyList<ObservedEvent> Update(MeshView view, TimeSpan now)
    {
        var (before, wasMember) = (_members, _isMember);
        _isMember = view.Self is { Status: not (MemberStatus.Joining or MemberStatus.WeaklyUp) };
        _members = view.Members.ToDictionary(member => member.Identity);
        if (before.Count == 0)
        {
            return [];
        }

        var events = new List<ObservedEvent>();
        foreach (var (identity, member) in _members)
        {
            events.AddRange(OfMember(identity, before.GetValueOrDefault(identity), member, now)
                .Select(observed => observed with { Occurrence = $"{identity}" }));
        }

        foreach (var (identity, gone) in before.Where(one => !_members.ContainsKey(one.Key)))
        {
            events.Add(new(NodeEventKind.Removed, gone.Name, RemovedText(gone, SilenceOf(identity, now)), $"{identity}"));
            _unreachable.Remove(identity);
        }

        // A joining node learns of members that joined long ago.
        return wasMember ? events : events.FindAll(observed => observed.Subject == view.Self?.Name);
    }

    private IEnumerable<ObservedEvent> OfMember(NodeIdentity identity, MeshMember? before, MeshMember now, TimeSpan moment)
    {
        var name = now.Name;
        if (before?.Status != now.Status)
        {
            switch (now.Status)
            {
                case MemberStatus.Up:
                    yield return new(NodeEventKind.Up, name, $"{name} has joined the cluster and takes over its share of the keys.");
                    break;
                case MemberStatus.Leaving:
                case MemberStatus.Exiting when before?.Status != MemberStatus.Leaving:
                    yield return new(NodeEventKind.Leaving, name, $"{name} is leaving gracefully. Its keys move to other nodes.");
                    break;
                case MemberStatus.Down:
                    yield return new(
                        NodeEventKind.Downed, name,
                        $"{name} was marked as down{SilenceOf(identity, moment)}. "
                        + "The cluster will remove it, and its keys will then move to other nodes.");
                    break;
            }
        }

        if ((before?.Reachable ?? true) != now.Reachable && now.Status != MemberStatus.Down)
        {
            yield return Reachability(identity, now, moment);
        }
    }

    private ObservedEvent Reachability(NodeIdentity identity, MeshMember member, TimeSpan now)
    {
        if (!member.Reachable)
        {
            _unreachable[identity] = now;
            return new(
                NodeEventKind.Unreachable, member.Name,
                $"The cluster cannot reach {member.Name}, and will remove it unless it recovers. Its keys do not move until then.");
        }

        var text = $"{member.Name} is reachable again{SilenceOf(identity, now)}.";
        _unreachable.Remove(identity);
        return new(NodeEventKind.Reachable, member.Name, text);
    }

    private string SilenceOf(NodeIdentity identity, TimeSpan now) => _unreachable.TryGetValue(identity, out var since)
        ? FormattableString.Invariant($", after it was unreachable for {(now - since).TotalSeconds:0.0} s")
        : string.Empty;

    private static string RemovedText(MeshMember gone, string silence) => gone.Status switch
    {
        MemberStatus.Down =>
            $"{gone.Name} was removed{silence}, because the cluster marked it as down. The node can join again after a restart.",
        MemberStatus.Leaving or MemberStatus.Exiting => $"{gone.Name} has left the cluster.",
        _ => $"{gone.Name} is no longer a member{silence}.",
    };
}
