using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Leaves a job that this node cannot run to the nodes that may have another version of its service. Thread-safe.</summary>
/// <remarks>
/// The job's error lists the nodes that have declined it. When all nodes are listed, the job waits for <see cref="MailRules.VersionPause"/>
/// as a message does, and the list begins again.
/// </remarks>
internal sealed class JobDeclines(NodeContext node, Func<MeshView> getView)
{
    /// <summary>Returns how a worker declines a job; null if no other node is left to try it.</summary>
    public JobDecline? Decline(string service, WorkRow job)
    {
        string[] nodes = [.. (job.Error?.DeclinedBy ?? []).Union([node.Name])];
        var members = getView().Services.GetValueOrDefault(service)?.Members ?? [];
        return members.Any(member => member.Reachable && !nodes.Contains(member.Name))
            ? new([.. nodes.Where(name => members.Any(member => member.Name == name))])
            : null;
    }
}

/// <summary>How a node leaves a job to other nodes.</summary>
/// <param name="Nodes">The nodes that cannot run the job.</param>
internal sealed record JobDecline(IReadOnlyList<string> Nodes);
