using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Processes that try to join a cluster and must be refused.</summary>
internal static class Strangers
{
    /// <summary>The setup of a cluster's own nodes, with another folder.</summary>
    internal static NodeSetup SetupLike(this ScenarioContext context, Cluster cluster)
    {
        var folder = Directory.CreateDirectory(Path.Combine(context.Folder, "stranger")).FullName;
        return new(folder, string.Join(',', cluster.Nodes.Take(3).Select(node => node.Address.Seed)), "")
        {
            State = Path.Combine(context.Folder, "state"),
        };
    }

    /// <summary>Starts a process that must notice that it can't be a node, and end.</summary>
    /// <param name="context">The scenario's context.</param>
    /// <param name="node">The process.</param>
    /// <param name="seconds">The promised time until it ends; null to report the time without a promise.</param>
    internal static async Task EndsAs78Async(this ScenarioContext context, FaultyNode node, double? seconds = null)
    {
        await node.StartAsync();
        var ended = await node.EndsWithinAsync(TimeSpan.FromSeconds(30));
        var took = ended ? Monotonic.Duration(Monotonic.Now - node.StartedAt) : (TimeSpan?)null;
        if (seconds is { } most)
        {
            context.Promise("the node exits", most, took);
        }
        else
        {
            context.ReportFigure("time until the node exits", took);
        }

        context.Promise("exit code 78", ended && node.ExitCode == 78, ended ? $"{node.ExitCode}" : "none");
    }
}
