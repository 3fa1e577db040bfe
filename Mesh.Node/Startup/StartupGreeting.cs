using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh.Node.Startup;

/// <summary>Messages for someone who starts nodes by hand.</summary>
internal static class StartupGreeting
{
    /// <summary>Lists where each node will listen.</summary>
    internal static IEnumerable<string> Starting(ImmutableArray<NodePlan> plans)
    {
        var width = plans.Max(plan => plan.Name.Length);
        yield return $"Starting Mesh {MeshVersion.Current} with {plans.Length} {(plans.Length == 1 ? "node" : "nodes")}";
        foreach (var plan in plans)
        {
            var voter = NodeRoles.IsVoter(plan.Options.Node) ? "   voter" : string.Empty;
            yield return $"  {plan.Name.PadRight(width)}   gateway {plan.Gateway.Url.GetLeftPart(UriPartial.Authority)}"
                + $"   pbm {DescribePbm(plan.Options)}{voter}";
        }
    }

    /// <summary>Logs the same for programs.</summary>
    internal static void LogStart(ILogger log, NodePlan plan) => log.NodeStarts(
        MeshVersion.Current,
        plan.Gateway.ListenUrl.GetLeftPart(UriPartial.Authority),
        DescribePbm(plan.Options),
        NodeRoles.IsVoter(plan.Options.Node));

    /// <summary>Suggests what to try and to look at first.</summary>
    internal static IEnumerable<string> Ready(NodePlan plan)
    {
        yield return "Ready. Press Ctrl+C to stop.";
        if (plan.Options.Services is [var service, ..])
        {
            yield return $"Try: curl --data hello {plan.Gateway.Url}v1/services/{service.Name}/a-key";
        }

        if (plan.Gateway.Dashboard)
        {
            yield return $"Dashboard: {plan.Gateway.Url}";
        }
    }

    /// <summary>A replica chooses its port later, and logs it as event 1002.</summary>
    private static string DescribePbm(MeshOptions options) =>
        $"{options.Pbm.Host}:{options.Pbm.Port}{(options.FlexiblePorts.Contains(ClusterOptionsReader.PbmPort) ? " or a free port" : "")}";
}
