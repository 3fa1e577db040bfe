namespace Mesh.Workflows;

/// <summary>What operators see of a limit.</summary>
/// <param name="Name">The name of the limit.</param>
/// <param name="Settings">The settings on the node that owns the limit, in words.</param>
/// <param name="HolderCount">The number of steps that hold a slot.</param>
/// <param name="WaiterCount">The number of steps that wait for a slot.</param>
/// <param name="Holders">The first holders.</param>
/// <param name="Waiters">The first waiters, by partition.</param>
internal sealed record LimitStatus(
    string Name, string Settings, long HolderCount, long WaiterCount, IReadOnlyList<LimitUser> Holders, IReadOnlyList<LimitUser> Waiters)
{
    /// <summary>The service whose keys are the limits.</summary>
    public const string Service = "mesh-limits";
}

/// <summary>A step that holds a slot of a limit, or waits for one.</summary>
/// <param name="Service">The workflow.</param>
/// <param name="Key">The key of the instance.</param>
/// <param name="Step">The name of the step.</param>
/// <param name="Partition">The partition; null for none.</param>
/// <param name="Since">When the step got its slot, or when the workflow asked for the step.</param>
internal sealed record LimitUser(string Service, string Key, string Step, string? Partition, DateTimeOffset Since);
