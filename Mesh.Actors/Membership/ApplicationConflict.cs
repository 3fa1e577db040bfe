using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>Decides whether two nodes must not be in one cluster, because calls would reach the wrong application. Pure.</summary>
/// <remarks>
/// Applications with different names conflict if they have different classes for one service. Within one application, a rolling update
/// may change a class. Equal values of <c>mesh.cluster.name</c> declare that the applications belong together.
/// </remarks>
internal static class ApplicationConflict
{
    /// <summary>Keeps a query within its maximum size. <see cref="ApplicationMonitor"/> compares the other services after the join.</summary>
    private const int MaxDescribedServices = 150;

    /// <summary>
    /// Returns the text with which a node that is no member describes its application: the name, and <c>service:hash</c> for each service,
    /// separated by spaces. Returns null if the roles name no application.
    /// </summary>
    public static string? Describe(IEnumerable<string> roles) =>
        GetParts(roles) is [_, ..] parts ? string.Join(' ', parts.Take(MaxDescribedServices + 1)) : null;

    /// <summary>Returns why a node must not join the cluster of a member; null if it may.</summary>
    public static string? Find(string? clusterName, string? description, MeshMember member) =>
        Find(clusterName, description?.Split(' '), member.ClusterName, GetParts(member.Roles), member.Name);

    /// <summary>Returns why a member must not stay in the cluster of another member; null if it may.</summary>
    public static string? Find(MeshMember self, MeshMember member) => self.Application == member.Application
        ? null
        : Find(self.ClusterName, GetParts(self.Roles), member.ClusterName, GetParts(member.Roles), member.Name);

    /// <summary>Returns why a node must not use the tables of another node; null if it may.</summary>
    public static string? Find(NodeRow self, NodeRow other) =>
        Find(self.ClusterName, self.Application?.Split(' '), other.ClusterName, other.Application?.Split(' '), other.Id);

    private static string? Find(string? clusterName, string[]? own, string? otherClusterName, string[]? other, string otherNode)
    {
        if (own is not [var name, ..] || other is not [var otherName, ..] || name == otherName
            || (clusterName is not null && clusterName == otherClusterName))
        {
            return null;
        }

        var service = own.Skip(1).Except(other.Skip(1)).Select(GetService).Intersect(other.Skip(1).Select(GetService)).FirstOrDefault();
        return service is null
            ? null
            : $"another application uses this database: this node runs {name}, the node {otherNode} runs {otherName}, and they have different "
                + $"classes for the service '{service}'. Give each application its own database or schema. If they belong together, set the "
                + "same mesh.cluster.name in both, first on the running nodes.";
    }

    private static string GetService(string part) => part.Split(':')[0];

    private static string[] GetParts(IEnumerable<string> roles)
    {
        return [.. After(NodeRoles.ApplicationPrefix), .. After(NodeRoles.ClassPrefix)];

        IEnumerable<string> After(string prefix) =>
            roles.Where(role => role.StartsWith(prefix, StringComparison.Ordinal)).Select(role => role[prefix.Length..]);
    }
}
