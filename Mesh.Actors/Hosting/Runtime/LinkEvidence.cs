using Akka.Cluster;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Hosting;

/// <summary>Reads a node's links and its node table for the <see cref="LinkAwareFailureDetector"/>. Thread-safe.</summary>
/// <param name="plane">The node's data plane.</param>
/// <param name="links">The node's links.</param>
/// <param name="directory">The node's view of the node table; null unless the node runs in replica mode.</param>
/// <param name="getView">Returns the members of the cluster.</param>
/// <param name="starved">Decides whether starved peers stay members.</param>
internal sealed class LinkEvidence(DataPlane plane, PeerLinks links, NodeDirectory? directory, Func<MeshView> getView, StarvedMembers starved)
    : ILinkEvidence
{
    public bool IsStarved => plane.Node.IsPoolStarved;

    public int Doubt => plane.ReplicaDoubt;

    public TimeSpan? GetSilence(string address) =>
        links.Active.FirstOrDefault(link => link.Member.Address.ToString() == address)?.HeardAt is { } heard
            ? plane.Clock.Monotonic() - heard
            : null;

    public bool IsKeptWhileStarved(string address) => starved.AreKept && links.Active.Any(link =>
        link.Status.Problems.HasFlag(ReplicaProblem.ThreadPoolStarved) && link.Member.Address.ToString() == address);

    public bool IsInDispute(string address) =>
        plane.Disputes.DurationOf(address) < DisputePolicy.ToleratedFor(plane.Options.Lease.Duration);

    public bool IsStarting(string address, TimeSpan maxSilence) =>
        links.All.Values.FirstOrDefault(link => link.Member.Address.ToString() == address) is { IsNew: true, HasRefused: false } starting
        && (!starting.HasAnswered || GetSilence(address) <= maxSilence)
        && !getView().Members.Any(member => member is { Reachable: false, Status: not (MemberStatus.Down or MemberStatus.Exiting) });

    public bool WritesItsRow(string address)
    {
        if (getView().Members.FirstOrDefault(member => member.Address.ToString() == address)?.Identity is not { } peer)
        {
            return true; // the view lags behind a join
        }

        var hasRecentRow = directory?.Latest?.Rows.Any(row => row.Age < NodeListing.RecentFor && row.Id == peer.ToString()) == true;
        return hasRecentRow && links.All.GetValueOrDefault(peer) is not { HasRefused: true };
    }
}
