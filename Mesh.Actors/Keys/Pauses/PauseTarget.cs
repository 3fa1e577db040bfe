using Mesh.Identity;

namespace Mesh;

/// <summary>The kind of a <see cref="PauseTarget"/>.</summary>
public enum PauseTargetKind
{
    /// <summary>The messages, events and reminders of a service, or the steps of a workflow.</summary>
    Service,

    /// <summary>The steps that use a limit, or one partition of a limit.</summary>
    Limit,

    /// <summary>The occurrences of a schedule.</summary>
    Schedule,
}

/// <summary>Names the background work that a pause applies to.</summary>
public sealed record PauseTarget
{
    private const int MaxPartitionLength = 200;

    private PauseTarget(PauseTargetKind kind, string name, string? partition)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!NameRules.IsService(name))
        {
            throw new ArgumentException(
                $"The name \"{name}\" is invalid. It must be 1 to 63 lowercase letters, digits and hyphens, starting with a letter.",
                nameof(name));
        }

        (Kind, Name, Partition) = (kind, name, partition);
    }

    /// <summary>Whether <see cref="Name"/> belongs to a service, a limit or a schedule.</summary>
    public PauseTargetKind Kind { get; }

    /// <summary>The name of the service, workflow, limit or schedule.</summary>
    public string Name { get; }

    /// <summary>The partition of the limit; null for every other target.</summary>
    public string? Partition { get; }

    /// <summary>Returns the target for the messages, events and reminders of a service.</summary>
    /// <param name="name">The name in <c>[MeshService]</c>. For the name of a workflow, the result is that of <see cref="Workflow"/>.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static PauseTarget Service(string name) => new(PauseTargetKind.Service, name, partition: null);

    /// <summary>Returns the target for the steps of a workflow.</summary>
    /// <param name="name">The name in <c>[MeshService]</c>.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static PauseTarget Workflow(string name) => Service(name);

    /// <summary>Returns the target for all steps that use a limit.</summary>
    /// <param name="name">The name in <c>AddLimit</c>.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static PauseTarget Limit(string name) => new(PauseTargetKind.Limit, name, partition: null);

    /// <summary>Returns the target for the steps in one partition of a limit, such as a tenant.</summary>
    /// <param name="name">The name in <c>AddLimit</c>.</param>
    /// <param name="partition">The partition. An empty string stands for the steps without a partition.</param>
    /// <exception cref="ArgumentException">The name is invalid, or the partition has more than 200 characters.</exception>
    public static PauseTarget LimitPartition(string name, string partition)
    {
        ArgumentNullException.ThrowIfNull(partition);
        return partition.Length <= MaxPartitionLength
            ? new(PauseTargetKind.Limit, name, partition)
            : throw new ArgumentException(
                $"The partition has {partition.Length} characters; the maximum is {MaxPartitionLength}.", nameof(partition));
    }

    /// <summary>Returns the target for the occurrences of a schedule. They are skipped during the pause, and do not run afterward.</summary>
    /// <param name="name">The name in <c>AddSchedule</c>.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static PauseTarget Schedule(string name) => new(PauseTargetKind.Schedule, name, partition: null);

    /// <summary>Returns the form that logs and errors use, such as <c>the limit 'carrier'</c>.</summary>
    public override string ToString() => (Kind, Partition) switch
    {
        (PauseTargetKind.Service, _) => $"'{Name}'",
        (PauseTargetKind.Schedule, _) => $"the schedule '{Name}'",
        (_, null) => $"the limit '{Name}'",
        _ => $"the partition '{Partition}' of the limit '{Name}'",
    };
}
