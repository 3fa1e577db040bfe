using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Decides whether a member in replica mode lets a node join now. Pure.</summary>
internal static class ReplicaAdmission
{
    /// <summary>How many nodes join at a time. Each of them exchanges up to four TLS handshakes with every member.</summary>
    public const int MaxJoiners = 4;

    /// <summary>The reason that a node gets while it waits for its turn. It has no changing number, because the node logs each new reason.</summary>
    public const string NotYourTurn = "the cluster admits four nodes at a time, and older nodes go first";

    /// <summary>Returns why no node can become a full member now; null if nodes can.</summary>
    /// <remarks>Akka makes no node a full member while a member is unreachable, and each join restarts the wait for its removal.</remarks>
    /// <param name="view">This member's view.</param>
    /// <param name="isLeaving">Whether this member is shutting down.</param>
    /// <param name="asker">The address of the node that wants to join. Akka replaces an earlier process at that address at once.</param>
    public static string? FindObstacle(MeshView view, bool isLeaving, HostPort asker)
    {
        if (isLeaving || view.Self is not { Status: MemberStatus.Up })
        {
            return "the members that have answered are starting or stopping";
        }

        var unreachable = view.Members.FirstOrDefault(member =>
            member is { Reachable: false, Status: not (MemberStatus.Down or MemberStatus.Exiting) } && Voters.AddressOf(member.Address) != asker);
        return unreachable is null ? null : $"the cluster must first remove the unreachable node {unreachable.Name}";
    }

    /// <summary>Returns whether a node is among the next to join. All members read the same rows, so they admit the same nodes.</summary>
    /// <remarks>No node blocks the queue: a stopped node loses its live row, and a node that reaches no member forms its own cluster.</remarks>
    public static bool HasTurn(MeshView view, NodeListing listing, JoiningNode asker)
    {
        // The asker's own former process holds no place, and only this join makes Akka replace that process at once.
        if (view.Members.Any(member => Voters.AddressOf(member.Address) == asker.Address))
        {
            return true;
        }

        var askerId = new NodeIdentity(asker.Name, asker.Incarnation).ToString();
        var members = view.Members.Select(member => member.Identity.ToString()).ToHashSet();
        var joining = view.Members.Count(member => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp);

        // A row with this cluster's id is that of a node which has just joined through another member.
        var ahead = listing.Replicas
            .TakeWhile(row => row.Id != askerId)
            .Count(row => NodeListing.IsLive(row) && !members.Contains(row.Id) && (row.Cluster is null || row.Cluster == listing.Self.Cluster));
        return joining + ahead < MaxJoiners;
    }
}
