using System.Text.Json.Nodes;
using Akka.Cluster;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>cluster status</c>: this node's own line of <c>cluster show</c> and its problems, usable as a health check.</summary>
internal static class ClusterStatusCommand
{
    public static CommandDefinition Definition { get; } = new(
        "status",
        "Shows this node's status and problems. Fails unless the node is up, is reachable and can store state.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    /// <summary>Why this node takes no requests, and what else needs a person's attention.</summary>
    private static IEnumerable<string> ProblemsOf(IMeshState state) =>
    [
        .. state.Readiness.Faults.Select(fault => $"The node is not accepting requests: {fault}"),
        .. (state as MeshState)?.ListObstacles() ?? [],
        .. state.Alarms.Select(alarm => alarm.Text),
    ];

    private static bool HasLostItsStore(CommandContext context) => context.Services.GetService<ManagedNode>()?.State.StoreFault is not null;

    private static string WaitsFor(CommandContext context) =>
        context.Services.GetService<ManagedNode>()?.State.WaitsFor is { } why ? $": {why}" : string.Empty;

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        await Task.CompletedTask;
        var cluster = ClusterMembers.Of(context);
        var self = ClusterMembers.Self(cluster)
            ?? throw new CommandFailedException($"This node ({cluster.SelfAddress}) is not in a cluster{WaitsFor(context)}.");
        var unreachable = cluster.State.Unreachable.Contains(self);
        var problems = ProblemsOf(context.Services.GetRequiredService<IMeshState>()).ToArray();
        var document = MemberLine.DocumentOf(self, unreachable);
        if (problems.Length > 0)
        {
            document["problems"] = new JsonArray([.. problems.Select(problem => (JsonNode)problem)]);
        }

        yield return new Output(
            document, [MemberLine.Of(self, unreachable), .. problems.SelectMany(problem => LabelledText.Paragraph(problem, Tone.Bad))]);
        if (unreachable)
        {
            throw new CommandFailedException("Other members cannot reach this node. Check the network.");
        }

        if (self.Status != MemberStatus.Up)
        {
            throw new CommandFailedException($"This node's status is {MemberLine.StatusOf(self)}, not up.");
        }

        if (HasLostItsStore(context))
        {
            throw new CommandFailedException("This node cannot write to its state store.");
        }
    }
}
