using Mesh.Administration;
using Mesh.Contracts;

namespace Mesh.Workflows;

/// <summary>Shows an instance as an item of background work. Pure.</summary>
internal static class InstanceItems
{
    /// <summary>Returns null if the instance is in none of the six states.</summary>
    public static BackgroundItem? Create(string service, string key, Instance instance)
    {
        if (InstanceStates.Find(instance) is not { } state)
        {
            return null;
        }

        var open = FindOperation(instance, state);
        var error = state == BackgroundState.Failed ? instance.Error : open?.LastError;
        return new()
        {
            Id = WorkIds.ForInstance(key),
            Kind = BackgroundItemKind.Workflow,
            State = state,
            Service = service,
            Key = key,
            Method = open?.Name ?? error?.Failure?.Step,
            FailedAttempts = open?.Failures ?? 0,
            Since = state switch
            {
                BackgroundState.Failed => instance.EndedAt ?? instance.BlockedAt,
                BackgroundState.Retrying => error?.Failure?.At,
                _ => open?.QueuedAt ?? open?.StartedAt,
            },
            DueAt = state is BackgroundState.Scheduled or BackgroundState.Retrying or BackgroundState.Waiting ? open?.Due : null,
            CreatedAt = instance.StartedAt,
            Limit = open?.Slot?.Limit,
            WaitsFor = state is BackgroundState.Queued or BackgroundState.Waiting ? DescribeWait(open) : null,
            Error = error is null ? BackgroundError.From(instance.Failures?.LastOrDefault()) : CreateError(instance, error),
            Actions = state switch
            {
                BackgroundState.Scheduled or BackgroundState.Retrying => [BackgroundAction.RunNow, BackgroundAction.Delete],
                BackgroundState.Queued => [BackgroundAction.Delete],
                BackgroundState.Failed => [BackgroundAction.Retry, BackgroundAction.Delete],
                _ => [],
            },
            Run = instance.Id,
            HasBegun = InstanceStates.HasBegun(instance),
            IsCancellationRequested = instance is { IsActive: true, CancelledAt: not null },
            IsBlocked = instance.Phase == WorkflowPhase.Blocked,
            Partition = open?.Slot?.Partition,
        };
    }

    /// <summary>Returns the operation that gives the instance its state.</summary>
    private static OpenOperation? FindOperation(Instance instance, BackgroundState state) => state switch
    {
        BackgroundState.Queued =>
            instance.Open.Where(open => open.QueuedAt is not null).MinBy(open => open.QueuedAt) ?? WaitPlace.FindLimitWaiter(instance),
        BackgroundState.Retrying => instance.Open.Where(open => open.WaitsForRetry).MinBy(open => open.Due),
        BackgroundState.Scheduled => instance.Open.MinBy(open => open.Due),
        BackgroundState.Waiting =>
            instance.Open.Find(open => open.WaitsForEnd || open.Kind is not (WorkflowOperationKind.Sleep or WorkflowOperationKind.Step)),
        _ => null,
    };

    private static string? DescribeWait(OpenOperation? open) => open switch
    {
        { QueuedAt: not null } => "a worker",
        { Slot: { Partition: { } partition } slot } => $"the limit '{slot.Limit}', partition '{partition}'",
        { Slot: { } slot } => $"the limit '{slot.Limit}'",
        { Kind: WorkflowOperationKind.Receive } => $"the signal '{open.Target}'",
        { Kind: WorkflowOperationKind.Child } => $"the child {open.Target}",
        { WaitsForEnd: true } => $"the end of {open.Target}",
        { Target: { } target } => $"the call to {target}",
        _ => null,
    };

    private static BackgroundError CreateError(Instance instance, StoredError error)
    {
        var (failures, since) = (instance.Failures ?? [], instance.EndedAt ?? instance.BlockedAt);
        if (error.Failure is { } own)
        {
            var details = own.Details ?? failures.Find(failure => failure.Summary == own.Summary)?.Details ?? own.Summary;
            return new() { Summary = own.Summary, Details = $"{error.Message}\n{details}", FailedAt = own.At ?? since };
        }

        // A timeout, or an error that the method has thrown itself, often follows the failure of a step.
        var earlier = failures is [.., var last] ? $"\nThe last failure of a step, in '{last.Step}':\n{last.Details ?? last.Summary}" : "";
        return new()
        {
            Summary = StoredFailure.Create($"{error.Code}: {error.Cause ?? error.Message}", exception: null).Summary,
            Details = error.ToPublic(showsCause: true).Message + earlier,
            FailedAt = since,
        };
    }
}
