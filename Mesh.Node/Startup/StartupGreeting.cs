using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Node.Services;
using Mesh.Primitives;

namespace Mesh.Node.Startup;

/// <summary>Messages for someone who starts nodes by hand.</summary>
internal static class StartupGreeting
{
    private const string Visit = "anna - - [01/Jan/2026:00:00:00 +0000] \"GET / HTTP/1.1\" 200 1 \"-\" \"-\"";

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
        if (plan.Terminal is not null)
        {
            yield return "Only warnings and changes of membership are shown. For the whole log, set MESH_LOG_LEVEL=info.";
        }

        if (plan.Terminal is not null && CanCountVisits(plan))
        {
            yield return string.Empty;
            yield return "In a second terminal, count a visit of the key \"anna\". Repeat the request, and the stored count grows:";
            yield return $"  curl -w '\\n' -d '{Visit}' {plan.Gateway.Url}v1/services/sessions/anna";
            yield return string.Empty;
            yield return "Ask pbm, the command-line tool, which node owns that key, and why:";
            var address = new HostPort(plan.Options.Pbm.Host, plan.Options.Pbm.Port);
            yield return $"  {GetPbmCommand(AppContext.BaseDirectory)} {address} mesh explain sessions anna";
            yield return string.Empty;
        }
        else if (plan.Options.Services is [var service, ..])
        {
            yield return $"Try: curl --data hello {plan.Gateway.Url}v1/services/{service.Name}/a-key";
        }

        if (plan.Gateway.Dashboard)
        {
            yield return $"Dashboard: {plan.Gateway.Url}";
        }
    }

    /// <summary>Returns the command that runs pbm from any directory. A newcomer with a clone of the repository has not installed pbm.</summary>
    /// <param name="programDirectory">The directory of this program, which is <c>Mesh.Node/bin/Debug/net11.0</c> in a clone.</param>
    internal static string GetPbmCommand(string programDirectory)
    {
        var project = Path.GetFullPath(Path.Combine(programDirectory, "..", "..", "..", "..", "Mesh.Pbm"));
        return File.Exists(Path.Combine(project, "Mesh.Pbm.csproj"))
            ? $"dotnet run --project '{project.Replace("'", @"'\''", StringComparison.Ordinal)}' --"
            : "pbm";
    }

    /// <summary>The suggested commands need the example service, a known port for pbm, and access without credentials.</summary>
    private static bool CanCountVisits(NodePlan plan)
    {
        var hasExample = plan.Config.GetString("mesh.services.sessions.type") == $"{typeof(Sessions).FullName}, Mesh.Node";
        var isOpen = plan.Options.Tokens.IsEmpty && plan.Gateway.IsOpen(anyTokens: false) && plan.Gateway.Tls is null;
        return hasExample && isOpen && plan.Options.Pbm.Port != 0;
    }

    /// <summary>A replica chooses its port later, and logs it as event 1002.</summary>
    private static string DescribePbm(MeshOptions options) =>
        $"{options.Pbm.Host}:{options.Pbm.Port}{(options.FlexiblePorts.Contains(ClusterOptionsReader.PbmPort) ? " or a free port" : "")}";
}
