using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Remembers removed members for a while. Not thread-safe.</summary>
internal sealed class DepartedMembers
{
    /// <summary>How long they are shown.</summary>
    public static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (MeshMember Member, TimeSpan At)> _gone = new(StringComparer.Ordinal);
    private Dictionary<string, MeshMember> _members = new(StringComparer.Ordinal);

    /// <summary>
    /// Updates the members; returns the removed ones and when each left, except those whose name is a member again.
    /// </summary>
    /// <param name="members">One member for each name.</param>
    /// <param name="now">The current time.</param>
    public IEnumerable<(MeshMember Member, TimeSpan At)> Update(IReadOnlyCollection<MeshMember> members, TimeSpan now)
    {
        var before = _members;
        _members = members.ToDictionary(member => member.Name, StringComparer.Ordinal);
        foreach (var gone in before.Values.Where(member => !_members.ContainsKey(member.Name)))
        {
            _gone[gone.Name] = (gone, now);
        }

        foreach (var (name, gone) in _gone.ToArray())
        {
            if (_members.ContainsKey(name) || now - gone.At > ShownFor)
            {
                _gone.Remove(name);
            }
        }

        return _gone.Values;
    }

    /// <summary>Describes how a member left, and when.</summary>
    public static string TextOf(MeshMember gone, TimeSpan ago)
    {
        var how = gone.Status is MemberStatus.Leaving or MemberStatus.Exiting ? "The node left the cluster" : "The node was marked as down";
        return FormattableString.Invariant($"{how} {ago.TotalSeconds:0} s ago.");
    }
}
