using Akka.Cluster;
using Mesh.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Warns of a drain that the rest of the cluster would not survive. It is not refused: that is how a whole cluster is stopped.</summary>
internal static class DrainRisk
{
    /// <summary>Returns the warning for a drain of this node; null if there is none.</summary>
    public static string? Of(IServiceProvider services, string node) =>
        services.GetService<ManagedNode>() is { } own ? Of(own.State.View, own.Voters.Voters.Addresses.Length, node) : null;

    /// <summary>Returns it for a cluster with so many voters. Pure.</summary>
    public static string? Of(MeshView view, int voters, string node)
    {
        var staying = view.Members.Where(member => member.Name != node && member is { Status: MemberStatus.Up, Reachable: true }).ToArray();
        var left = staying.Count(member => member.Voter);
        return staying.Length > 0 && left < Voters.Majority(voters) && view.Members.Any(member => member.Name == node && member.Voter)
            ? $"Quorum would be lost: without {node}, only {left} of {voters} voters remain, and {Voters.Majority(voters)} are needed. "
                + $"The other nodes then exit with code {ExitCode.Removed}, and wait for a quorum after they restart. "
                + "To remove a voter permanently, run \"mesh voters remove\" first."
            : null;
    }
}
