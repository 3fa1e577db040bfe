namespace Mesh.Workflows;

/// <summary>
/// Decides about the leases of attempts. A lease tells the owner of an instance that the node of a step is still alive. Pure.
/// </summary>
internal static class Leases
{
    public static OpenOperation Begin(OpenOperation step, string attempt, DateTimeOffset now)
    {
        var runs = Math.Max(step.Runs, step.Failures + step.Lapses) + 1; // release 1.3 stores only the failures and the lapses
        step = step with { QueuedAt = null };
        return Renew(step with { Attempt = attempt, AttemptAt = now, Runs = runs, SuspendedIn = null, IsCancelling = false }, now);
    }

    public static OpenOperation Renew(OpenOperation step, DateTimeOffset now) =>
        step with { Due = WorkflowLimits.Add(now, WorkflowLimits.GetLease(now - (step.AttemptAt ?? now))) };

    public static bool HasExpired(OpenOperation operation, DateTimeOffset now) =>
        operation is { Kind: WorkflowOperationKind.Step, Attempt: not null } && operation.Due <= now;

    /// <summary>Gives up an attempt whose node has stopped reporting.</summary>
    public static OpenOperation Lapse(OpenOperation step, WorkflowDefinition definition)
    {
        // The last lease shows how long the attempt lived. Other suspects may have joined an attempt that lived long.
        var wasAlone = step.RunsAlone && step.Due - step.AttemptAt < WorkflowLimits.SuspectTime;
        var maxLapses = wasAlone ? WorkflowLimits.MaxLapses : WorkflowLimits.MaxLapses + 1;
        if (step.Lapses + 1 < maxLapses || !definition.Safeguards.IsOn(Safeguard.LostAttemptsBlock))
        {
            return step.WithoutAttempt() with { Lapses = step.Lapses + 1 };
        }

        return step.Suspend(
            definition.Build,
            new(
                "step-lost",
                $"{step.Lapses + 1} nodes in a row were lost while they ran '{step.Name}', so the step may be what crashes them. "
                + "If it is not, resume the instance."));
    }
}
