using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Remembers removed members for a while. Immutable.</summary>
/// <remarks>It needs every view, also while nobody watches, because only a member's last status tells a shutdown from a crash.</remarks>
internal sealed class DepartedMembers(ImmutableArray<MeshMember> members, ImmutableArray<(MeshMember Member, TimeSpan At)> gone)
{
    /// <summary>How long they are shown.</summary>
    public static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(1);

    public static DepartedMembers None { get; } = new([], []);

    public static bool IsLeaving(MeshMember member) => member.Status is MemberStatus.Leaving or MemberStatus.Exiting;

    public DepartedMembers Update(ImmutableArray<MeshMember> current, TimeSpan now)
    {
        var removed = members.ExceptBy(current.Select(member => member.Name), member => member.Name).Select(member => (member, now));
        return new(current, [.. List(current, now), .. removed]);
    }

    /// <summary>Returns the removed members and when each left, except those whose name is a member again.</summary>
    public IEnumerable<(MeshMember Member, TimeSpan At)> List(ImmutableArray<MeshMember> current, TimeSpan now) =>
        gone.Where(one => now - one.At <= ShownFor && !current.Any(member => member.Name == one.Member.Name));

    /// <summary>Describes how a member left, and when.</summary>
    public static string TextOf(MeshMember gone, TimeSpan ago)
    {
        var how = IsLeaving(gone) ? "The node left the cluster" : "The node was marked as down";
        return FormattableString.Invariant($"{how} {ago.TotalSeconds:0} s ago.");
    }
}
