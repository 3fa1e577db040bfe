using Akka.Cluster;
using Mesh.Administration;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Determines what the nodes of a cluster still wait for after a change. Decides by their own published states.</summary>
internal static class ClusterHealth
{
    /// <summary>What the cluster still waits for; null when every node accepts requests, and every key has its owner.</summary>
    /// <param name="nodes">The nodes that run.</param>
    public static string? DescribePending(IReadOnlyCollection<MeshTestNode> nodes)
    {
        var names = nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToArray();
        return nodes.Select(node => DescribePending(node, names)).FirstOrDefault(missing => missing is not null);
    }

    /// <summary>What one node still waits for, given the sorted names of the expected members.</summary>
    public static string? DescribePending(MeshTestNode node, string[] names)
    {
        var up = node.State.View.Members.Where(member => member is { Status: MemberStatus.Up, Reachable: true })
            .Select(member => member.Name);
        if (!up.SequenceEqual(names, StringComparer.Ordinal) || node.State.View.Members.Length != names.Length)
        {
            var seen = node.State.View.Members
                .Select(member => $"{member.Name} ({member.Status}{(member.Reachable ? "" : ", unreachable")})");
            return $"{node.Name} sees {(seen.Any() ? string.Join(", ", seen) : "no members")}, but the expected members are "
                + $"{string.Join(", ", names)}.";
        }

        // The routing actor gets a view after the node has published it.
        var routed = node.Runtime.Router.Routes.View?.Members.Select(member => member.Status == MemberStatus.Up ? member.Name : null);
        if (routed?.SequenceEqual(names, StringComparer.Ordinal) != true)
        {
            return $"{node.Name} has no routes to the current members yet.";
        }

        var readiness = node.State.Readiness;
        if (!readiness.IsReadyAndLinked())
        {
            var problems = readiness.Checks.Select(check => check.Reason ?? check.Warning).OfType<string>();
            return $"{node.Name} is not ready: {string.Join(' ', problems)}";
        }

        if (node.Services.GetRequiredService<TellGate>() is { IsUsed: true, IsOpen: false })
        {
            return $"{node.Name} is still waiting for the gossip of DistributedPubSub.";
        }

        var waiting = node.Runtime.Services.Keyed
            .FirstOrDefault(host => host.Strict is { State.IsSettled: false } or { MayReadFromMemory: false });
        return waiting is null ? null : $"{node.Name} is still waiting to take over keys of '{waiting.Definition.Name}'.";
    }
}
