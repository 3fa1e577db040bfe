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
            ? $"Without {node}, {left} of {voters} voters would be there, and {Voters.Majority(voters)} are needed: the other nodes end with "
                + $"{ExitCode.Removed}, and wait for a majority. To take a voter out for good, begin with \"mesh voters remove\"."
            : null;
    }
}
