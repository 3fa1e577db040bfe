using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.FailureDetection;

/// <summary>Decides whether replicas with a starved thread pool stay members. One thread writes, and any thread reads.</summary>
/// <remarks>Akka.NET completes a join or a removal only when all reachable members have seen it, and a starved member sees nothing.</remarks>
internal sealed class StarvedMembers
{
    /// <summary>Leaves time to remove the starved replica before a joining replica gives up, which it does after a minute.</summary>
    public static readonly TimeSpan MaxDelayOfChange = TimeSpan.FromSeconds(30);

    private TimeSpan? _delaysSince;
    private volatile bool _hasDelayedTooLong;

    public bool AreKept => !_hasDelayedTooLong;

    /// <param name="view">The members.</param>
    /// <param name="isAnyStarved">Whether a peer reports a starved thread pool.</param>
    /// <param name="now">The monotonic time.</param>
    public void Update(MeshView view, bool isAnyStarved, TimeSpan now)
    {
        var delaysChange = isAnyStarved && view.Members.Any(member => member is not { Status: MemberStatus.Up, Reachable: true });
        _delaysSince = delaysChange ? _delaysSince ?? now : null;
        _hasDelayedTooLong = now - _delaysSince >= MaxDelayOfChange;
    }
}
