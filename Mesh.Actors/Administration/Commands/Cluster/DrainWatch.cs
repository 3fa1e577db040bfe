using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Tells from views of the cluster whether a node that drains has left, or has died. Not thread-safe.</summary>
/// <param name="before">The view before the drain.</param>
/// <param name="node">The node's name.</param>
internal sealed class DrainWatch(MeshView before, string node)
{
    private MeshMember? _last = before.Members.Where(member => member.Name == node).MinBy(member => member.Status == MemberStatus.Down);
    private bool _hasLeft;

    /// <summary>Whether another process has its name.</summary>
    public bool IsReplaced { get; private set; }

    /// <summary>Whether it is gone without leaving.</summary>
    public bool HasDied { get; private set; }

    /// <summary>Takes a later view.</summary>
    public void Observe(MeshView view)
    {
        if (_last is null)
        {
            return;
        }

        var now = view.Members.FirstOrDefault(member => member.Identity == _last.Identity);
        IsReplaced = now is null && view.Members.Any(member => member.Name == node);
        _last = now ?? _last;
        _hasLeft |= _last.Status is MemberStatus.Leaving or MemberStatus.Exiting;

        // A node that is just gone may have left between two views; one that is back already can't have been that quick.
        HasDied = !_hasLeft && (_last.Status == MemberStatus.Down || IsReplaced || (now is null && !_last.Reachable));
    }
}
