namespace Mesh.Workflows;

/// <summary>Decides when an instance needs a turn without an event. One reminder stands for all its times. Pure.</summary>
internal static class WakeTime
{
    /// <summary>Returns the time for the reminder.</summary>
    /// <param name="result">The result of a turn.</param>
    /// <param name="current">The time that the reminder has; null if there is none.</param>
    /// <param name="settings">The settings of the workflow.</param>
    /// <param name="now">The node's time.</param>
    /// <param name="mustPoll">See <see cref="EngineHost.MustPoll"/>.</param>
    public static DateTimeOffset Choose(
        TurnResult result, DateTimeOffset? current, WorkflowSettings settings, DateTimeOffset now, bool mustPoll)
    {
        var instance = result.Instance;
        if (instance.EndedAt is { } endedAt)
        {
            return instance is { MayNeedRetry: true, IsRetryable: null } ? now : endedAt + settings.KeepFor;
        }

        if (result.HasMore)
        {
            return now;
        }

        var blockedFor = mustPoll ? TimeSpan.Zero : now - (instance.BlockedAt ?? now);
        var due = now + (instance.Phase == WorkflowPhase.Blocked ? WorkflowLimits.GetBlockedRetry(blockedFor) : WorkflowLimits.IdleWake);
        var mayBeEarly = instance.Phase == WorkflowPhase.Blocked;
        var isCatchingUp = instance.Open.Any(open => open.LateAfter is not null);
        foreach (var open in result.Fault is null ? instance.Open : [])
        {
            var isInQueue = open is { QueuedAt: not null, Due: null } || (open.WaitsForLimit && !mustPoll);
            var time = isInQueue ? GetLastResort(open.QueuedAt ?? open.StartedAt, now) : open.Due;
            if (time < due && (open.LateAfter is not null || !isCatchingUp))
            {
                (due, mayBeEarly) = (time.Value, open.Attempt is not null);
            }
        }

        if (instance.TimeoutAt < due)
        {
            (due, mayBeEarly) = (instance.TimeoutAt.Value, false);
        }

        // Each step would otherwise move the reminder by a few milliseconds, which costs the store an index update.
        return mayBeEarly && current < due && current > now + (WorkflowLimits.MinLease / 2) ? current.Value : due;
    }

    /// <summary>Returns the time for the reminder after leases were renewed, without a turn.</summary>
    public static DateTimeOffset ChooseAfterRenewal(
        Instance instance, DateTimeOffset? current, WorkflowSettings settings, DateTimeOffset now, bool mustPoll) =>
        current is { } time && (instance.Phase == WorkflowPhase.Blocked || time <= now)
            ? time
            : Choose(new(instance), current, settings, now, mustPoll);

    /// <summary>Returns the end of the current day of a wait. The reminder then finds a step that the queue has missed.</summary>
    private static DateTimeOffset GetLastResort(DateTimeOffset since, DateTimeOffset now) => since.AddDays((now - since).Days + 1);
}
