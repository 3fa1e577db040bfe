using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Membership;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Warns of a drain that the rest of the cluster would not survive. It is not refused: that is how a whole cluster is stopped.</summary>
internal static class DrainRisk
{
    /// <summary>Returns the warning for a drain of this node; null if there is none.</summary>
    public static string? Of(IServiceProvider services, string node)
    {
        if (services.GetService<ManagedNode>() is not { State: var state } own)
        {
            return null;
        }

        // A draining node is up until it has finished its work, but it will not remain.
        var (view, peers) = (state.View, state.Peers);
        var members = view.Members.RemoveAll(member => member.Name != node && IsDraining(member.Name));
        return Of(view with { Members = members }, own.Voters.Voters.Addresses.Length, node, [.. peers.Where(IsSilent).Select(peer => peer.Node)]);

        bool IsDraining(string name) => name == state.NodeName ? state.IsDraining : peers.Any(peer => peer.Node == name && peer.IsDraining);
    }

    /// <summary>Returns it for a cluster with so many voters, of which this node does not hear the silent nodes. Pure.</summary>
    public static string? Of(MeshView view, int voters, string node, params string[] silent)
    {
        if (silent.Contains(node))
        {
            return $"{node} does not answer. A node that has failed cannot drain, and the cluster removes it by itself.";
        }

        var staying = view.Members
            .Where(member => member.Name != node && !silent.Contains(member.Name) && member is { Status: MemberStatus.Up, Reachable: true })
            .ToArray();
        if (staying.Length == 0)
        {
            return $"No node would remain: without {node}, all requests fail until a node is started.";
        }

        var left = staying.Count(member => member.Voter);
        return left < Voters.Majority(voters) && view.Members.Any(member => member.Name == node && member.Voter)
            ? $"Quorum would be lost: without {node}, only {left} of {voters} voters remain, and {Voters.Majority(voters)} are needed. "
                + $"The other nodes then exit with code {ExitCode.Removed}, and wait for a quorum after they restart. "
                + "To remove a voter permanently, run \"mesh voters remove\" first."
            : null;
    }

    /// <summary>A node that stands aside is suspect too, but it answers.</summary>
    private static bool IsSilent(PeerState peer) => peer.Suspicion is
    {
        IsSuspect: true,
        Cause: SuspicionCause.ConnectionLost or SuspicionCause.PingUnanswered or SuspicionCause.PhiAboveThreshold or SuspicionCause.Unreachable,
    };
}
