using Akka.Cluster;
using Mesh.Membership;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Decides what a node does when other members store the state of one of its services, and the node lacks their store.</summary>
/// <remarks>
/// The decision uses the members' roles, so it also covers the node that has formed the cluster.
/// </remarks>
internal static class MissingStorePolicy
{
    /// <summary>Returns a member that stores the service's state in a store that this node lacks, or null.</summary>
    public static MeshMember? FindStoringMember(MeshView view, string service)
    {
        if (view.Self is not { } self)
        {
            return null;
        }

        return GetActiveMembers(view).FirstOrDefault(member => member.StoresStateOf(service) && LacksStore(self, member, service));
    }

    /// <summary>Whether a member that had the store is running without it, so that the other nodes may serve keys from memory again.</summary>
    /// <remarks>The absence of that member is not enough: it may be restarting, and changes in memory would be lost when it returns.</remarks>
    public static bool HasReturnedWithoutStore(MeshView view, string service, string name) =>
        GetActiveMembers(view).Any(member => member.Name == name) && FindStoringMember(view, service) is null;

    /// <summary>Returns the members that keep the service's state in memory while other members store it.</summary>
    public static string[] FindMembersInMemory(MeshView view, string service)
    {
        var offering = GetActiveMembers(view).Where(member => member.KeepsStateOf(service)).ToArray();
        if (!offering.Any(member => member.StoresStateOf(service)))
        {
            return [];
        }

        return [.. offering.Where(member => !member.StoresStateOf(service)).Select(member => member.Name).Distinct()];
    }

    /// <summary>Decides the step of a node for which <see cref="FindStoringMember"/> has returned a member.</summary>
    public static MissingStoreStep Decide(MeshView view, Quorum voters, string service, MeshMember storing)
    {
        if (view.Self?.Status is MemberStatus.Joining or MemberStatus.WeaklyUp)
        {
            return MissingStoreStep.Exit;
        }

        // Every node without the store makes the same decision. One node with a store must not be able to end the whole cluster.
        var remainingVoters = view.Members.Count(member =>
            member is { Status: MemberStatus.Up, Reachable: true }
            && voters.IndexOf(member.Address) != Quorum.None
            && !(member.Services.Contains(service) && LacksStore(member, storing, service)));
        return remainingVoters >= voters.Majority ? MissingStoreStep.Leave : MissingStoreStep.RejectRequests;
    }

    /// <summary>A node on a loopback address that has no connection string falls back to SQLite instead of memory.</summary>
    private static bool LacksStore(MeshMember member, MeshMember storing, string service) =>
        !member.StoresStateOf(service)
        || (storing.Store == StoreIdentity.ServerId && member.Store is not (null or StoreIdentity.ServerId));

    private static IEnumerable<MeshMember> GetActiveMembers(MeshView view) =>
        view.Members.Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Removed));
}

/// <summary>What a node does that lacks the store of its cluster.</summary>
internal enum MissingStoreStep
{
    /// <summary>The node has no keys yet, and exits immediately.</summary>
    Exit,

    /// <summary>The node hands over its keys, and then exits.</summary>
    Leave,

    /// <summary>The quorum needs the node, so the node stays and rejects the service's requests.</summary>
    RejectRequests,
}
