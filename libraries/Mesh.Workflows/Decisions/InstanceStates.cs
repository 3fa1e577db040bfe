namespace Mesh.Workflows;

/// <summary>Computes the <see cref="BackgroundState"/> of an instance. Pure.</summary>
internal static class InstanceStates
{
    /// <summary>Stands for the state of a queued instance that has not begun, so that a deletion leaves the instance once it has.</summary>
    public const string NotBegun = "NotBegun";

    /// <summary>Returns whether the history of the run has more than its start.</summary>
    public static bool HasBegun(Instance instance) => instance.LastNumber > 1;

    /// <summary>Returns null if the instance does not exist, or has ended without a failure.</summary>
    public static BackgroundState? Find(Instance instance)
    {
        if (!instance.IsActive)
        {
            return instance.HasFailed ? BackgroundState.Failed : null;
        }

        return WaitPlace.Find(instance) switch
        {
            null => BackgroundState.Running,
            WaitPlace.Blocked => BackgroundState.Failed,
            WaitPlace.Retrying => BackgroundState.Retrying,
            WaitPlace.Sleeping => BackgroundState.Scheduled,
            WaitPlace.Scheduled or WaitPlace.Calling => BackgroundState.Waiting,
            _ => BackgroundState.Queued,
        };
    }

    /// <summary>Whether an instance is still the run that an operator has found, in the same state, and runs no step.</summary>
    public static bool IsUnchanged(Instance instance, string run, string state) =>
        instance.Id == run
        && (state == NotBegun ? Find(instance) == BackgroundState.Queued && !HasBegun(instance) : $"{Find(instance)}" == state)
        && !instance.Open.Exists(static open => open is { Kind: WorkflowOperationKind.Step, Attempt: not null });
}
