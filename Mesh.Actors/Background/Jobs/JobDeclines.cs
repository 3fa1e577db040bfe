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
    /// <summary>The key would take a job again in the same turn if the job were due at once.</summary>
    private static readonly TimeSpan OwnerPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns how a worker declines a job; null if no other node is left to try it.</summary>
    public JobDecline? DeclineAsWorker(string service, WorkRow job)
    {
        string[] nodes = [.. (job.Error?.DeclinedBy ?? []).Union([node.Name])];
        var members = getView().Services.GetValueOrDefault(service)?.Members ?? [];
        return members.Any(member => member.Reachable && !nodes.Contains(member.Name))
            ? new([.. nodes.Where(name => members.Any(member => member.Name == name))], TimeSpan.Zero)
            : null;
    }

    /// <summary>Returns how the owner of its key declines a job; null if no other node is left to try it.</summary>
    public JobDecline? DeclineAsOwner(string service, WorkRow job) =>
        DeclineAsWorker(service, job) is { } decline ? decline with { Pause = OwnerPause } : null;
}

/// <summary>How a node leaves a job to other nodes.</summary>
/// <param name="Nodes">The nodes that cannot run the job.</param>
/// <param name="Pause">The time until another node may take the job.</param>
internal sealed record JobDecline(IReadOnlyList<string> Nodes, TimeSpan Pause);
