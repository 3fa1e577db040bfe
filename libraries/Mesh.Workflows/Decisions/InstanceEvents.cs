using System.Collections.Immutable;
using System.IO.Hashing;

namespace Mesh.Workflows;

/// <summary>Adds what has happened to an instance, without running its method. A blocked instance keeps these changes. Pure.</summary>
/// <param name="definition">The workflow.</param>
/// <param name="key">The key, for messages.</param>
/// <param name="now">The node's time.</param>
/// <param name="sentAt">The time of an event that an overdue deadline must not overtake. See <see cref="FindSendTime"/>.</param>
internal readonly struct InstanceEvents(WorkflowDefinition definition, string key, DateTimeOffset now, DateTimeOffset? sentAt = null)
{
    public static StoredError Cancellation { get; } = new(StoredError.CancelledCode, "The workflow was cancelled.");

    private string Name => $"{definition.Service}/{key}";

    public static string HashInput(RawJson? input) => Convert.ToHexStringLower(XxHash128.Hash(input?.ToUtf8() ?? []));

    /// <summary>Compares the hashes. A run that was stopped before its start arrived has no input, so no input conflicts with it.</summary>
    public static bool HasOtherInput(Instance instance, RawJson input) =>
        instance.InputHash != HashInput(input) && HasInput(instance);

    /// <summary>Returns false for an instance that was stopped before any start had arrived.</summary>
    public static bool HasInput(Instance instance) => instance.InputHash != HashInput(null);

    public static StoredError CreateTermination(string who, string? reason) => StoredError.Create(
        "workflow-terminated", $"{who} terminated the workflow{(string.IsNullOrWhiteSpace(reason) ? "." : $": {reason}")}");

    /// <summary>Returns when a message was sent, if a sleep or a receive has become due since then; otherwise null.</summary>
    public static DateTimeOffset? FindSendTime(Instance instance, Guid? messageId, DateTimeOffset now)
    {
        if (Storage.MessageIds.GetUnixMilliseconds(messageId, now) is not { } milliseconds)
        {
            return null;
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        var isOverdue = instance.Open.Exists(
            open => open.Kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive && open.Due > time && open.Due <= now);
        return isOverdue ? time : null;
    }

    /// <summary>Lets the method and its suspended operations try again.</summary>
    public static Instance Resume(Instance instance) =>
        instance with { BlockedIn = null, Open = instance.Open.ConvertAll(open => open with { SuspendedIn = null }) };

    /// <summary>Takes an instance whose method cannot run out of the queue for workers.</summary>
    public static Instance Dequeue(Instance instance) => WaitPlace.FindQueuedAt(instance) is null
        ? instance
        : instance with { Open = instance.Open.ConvertAll(open => open with { QueuedAt = null }) };

    /// <summary>Whether a start begins a run, because there is none or because it replaces one that has ended.</summary>
    public static bool MayStart(Instance instance, WorkflowRestart restart) => instance.Phase switch
    {
        WorkflowPhase.NotStarted => true,
        _ when instance.IsPlaceholder => true,
        WorkflowPhase.Running or WorkflowPhase.Blocked => false,
        WorkflowPhase.Completed => restart == WorkflowRestart.IfEnded,
        _ => restart is WorkflowRestart.IfEnded or WorkflowRestart.IfUnsuccessful,
    };

    /// <summary>Whether further outcomes fit into the state. Outcomes wait there only while the method cannot see them.</summary>
    public static bool HasRoomForOutcomes(Instance instance, int bytes) =>
        instance.Open.Sum(open => open.Outcome?.Bytes ?? 0) is var waiting
            && (waiting == 0 || waiting + bytes <= WorkflowLimits.MaxWaitingBytes);

    /// <exception cref="MeshException">The signals that wait have grown too large.</exception>
    public void CheckWaitingSignals(Instance instance)
    {
        var requests = instance.Requests ?? [];
        var bytes = instance.Signals.Sum(signal => signal.Value?.Bytes ?? 0) + requests.Sum(request => request.ReplyTo?.Key.Length ?? 0)
            + (instance.Starts?.Sum(start => start.Bytes) ?? 0);
        if (Math.Max(instance.Signals.Count, requests.Count) > WorkflowLimits.MaxWaitingSignals || bytes > WorkflowLimits.MaxWaitingBytes)
        {
            throw MeshException.Refused(
                "too-many-signals",
                $"{Name} has too many signals that it has not received, or requests that it has not answered; the maximum is "
                + $"{WorkflowLimits.MaxWaitingSignals} signals and {WorkflowLimits.MaxWaitingBytes} bytes. Send the signal again later.");
        }
    }

    /// <exception cref="MeshException">The instance does not exist.</exception>
    public void ThrowIfNotStarted(Instance instance)
    {
        if (instance.Phase == WorkflowPhase.NotStarted)
        {
            throw MeshException.Refused("not-started", WorkflowErrors.DescribeMissing(definition.Service, key));
        }
    }

    /// <exception cref="MeshException">The instance does not exist, or has ended.</exception>
    public void ThrowIfNotActive(Instance instance)
    {
        ThrowIfNotStarted(instance);
        if (!instance.IsActive)
        {
            throw MeshException.Refused("already-ended", $"The workflow instance {Name} has ended: it is {instance.Phase}.");
        }
    }

    /// <summary>Returns a new run. It keeps only stopped starts, waiters, and the count and the latest failure of earlier runs.</summary>
    public Instance Start(Instance earlier, string id, RawJson? input, TimeSpan? timeout)
    {
        var isRestart = earlier.Phase != WorkflowPhase.NotStarted;
        return new()
        {
            Id = isRestart && !definition.Safeguards.IsOn(Safeguard.RunsAreSeparate) ? earlier.Id : id,
            Phase = WorkflowPhase.Running,
            StartedAt = now,
            LastEventAt = now,
            InputHash = HashInput(input),
            LastNumber = 1,
            Restarts = isRestart ? earlier.Restarts + 1 : 0,
            ReplacedFailure = ReplacedFailure.After(earlier),
            Stopped = earlier.Stopped,
            Waiters = earlier.Waiters,
            Timeout = timeout,
            TimeoutAt = timeout is { } time ? WorkflowLimits.Add(now, time) : null,
        };
    }

    /// <summary>Adds a signal, or a request if there is one.</summary>
    public Instance Signal(Instance instance, string method, RawJson? value, OpenRequest? request = null)
    {
        var isAwaited = instance.Open.Any(open => open.Target == method);
        instance = Stamp(request is null ? instance : instance with { Requests = (instance.Requests ?? []).Add(request) });
        return isAwaited || definition.Safeguards.IsOn(Safeguard.SignalsAreStored)
            ? instance with { Signals = instance.Signals.Add(new(method, value, instance.LastEventAt) { Request = request?.Id }) }
            : instance;
    }

    /// <summary>Makes the next attempt of each failed step due. A step that waits for a worker or a limit keeps its place.</summary>
    public Instance EndRetryPauses(Instance instance)
    {
        var due = now;
        var open = instance.Open.ConvertAll(step => step.WaitsForRetry && step.Due > due ? step with { Due = due } : step);
        return instance with { Open = open };
    }

    /// <summary>Makes the sleep due that ends first. Later sleeps keep their times, because they may be deadlines.</summary>
    public Instance EndFirstSleep(Instance instance)
    {
        var first = instance.Open.MinBy(sleep => sleep.Due ?? DateTimeOffset.MaxValue)!;
        return first.Due <= now ? instance : instance.Replace(first, first with { Due = now });
    }

    /// <summary>Ends a run as cancelled or terminated, without running its method.</summary>
    public Instance Stop(Instance instance, StoredError error) => error.Code == StoredError.CancelledCode
        ? instance.End(WorkflowPhase.Cancelled, now, result: null, error) with { CancelledAt = now }
        : StartingSignals.Disarm(instance).End(WorkflowPhase.Terminated, now, result: null, error);

    public Instance TimeOut(Instance instance) => (instance with { OpenAtTimeout = instance.Open }).End(
        WorkflowPhase.Terminated, now, result: null, new(StoredError.TimedOutCode, $"The workflow did not end within {instance.Timeout}."));

    public Instance Cancel(Instance instance)
    {
        instance = Stamp(StartingSignals.Disarm(instance));
        return instance with { CancelledAt = instance.LastEventAt };
    }

    /// <summary>Renews the leases of the attempts that are still running, and takes the ends of the others.</summary>
    /// <returns>The instance, and whether one of its operations has ended.</returns>
    public (Instance Instance, bool HasNews) Report(Instance instance, StepReports reports)
    {
        var ended = reports.Ended.ToDictionary(report => report.Attempt);
        var running = reports.Running.ToHashSet();
        var stamped = Stamp(instance);
        var (open, hasNews, isChanged) = (instance.Open.ToArray(), false, false);
        foreach (ref var operation in open.AsSpan())
        {
            if (operation is not { Kind: WorkflowOperationKind.Step, Attempt: { } attempt })
            {
                continue;
            }

            var report = definition.Safeguards.IsOn(Safeguard.OnlyCurrentAttemptCounts)
                ? ended.GetValueOrDefault(attempt)
                : ended.Values.FirstOrDefault();
            if (report is not null)
            {
                (stamped, report) = TakeFailure(stamped, operation, report);
                (operation, hasNews) = (EndAttempt(operation, report, stamped), true);
            }
            else if (running.Contains(attempt))
            {
                (operation, isChanged) = (Leases.Renew(operation, now), true);
            }
        }

        return (hasNews || isChanged ? stamped with { Open = ImmutableList.Create(open) } : instance, hasNews);
    }

    /// <summary>Takes the answer of a service or of a child.</summary>
    public Instance Answer(Instance instance, OpenOperation operation, RawJson? value, StoredError? error)
    {
        instance = Stamp(instance);
        if (definition.Values.Validate(value) is { } invalid)
        {
            (value, error) = (null, new("result-too-large", $"The call has taken effect, but its result {invalid}"));
        }

        if (operation is { Kind: WorkflowOperationKind.Child, IsChildStarted: true } && error?.Code == ChildWatch.DuplicateCode)
        {
            return instance.Replace(operation, operation.Suspend(definition.Build, error));
        }

        if (operation is { Kind: WorkflowOperationKind.Child, IsChildStarted: true })
        {
            error = error?.WithChild(operation.Target!);
        }

        var answered = operation is { Kind: WorkflowOperationKind.Child, IsChildStarted: false } && error is null
            ? operation with { IsChildStarted = true }
            : End(operation.WithoutAttempt(), new(instance.LastEventAt, value, error));
        return instance.Replace(operation, answered);
    }

    private Instance Stamp(Instance instance) =>
        instance.LastEventAt < (sentAt ?? now) ? instance with { LastEventAt = sentAt ?? now } : instance;

    /// <summary>Moves a stack trace from a report to the instance. A success removes the step's earlier stack traces.</summary>
    private (Instance Instance, StepReport Report) TakeFailure(Instance instance, OpenOperation step, StepReport report)
    {
        if (report.Error is { Failure: { } reported } error)
        {
            var failure = reported with { At = now, Step = step.Name };
            var others = (instance.Failures ?? []).Where(other => other.Summary != failure.Summary);
            instance = instance with { Failures = [.. others.TakeLast(WorkflowLimits.MaxFailures - 1), failure] };
            return (instance, report with { Error = (error with { Failure = failure }).WithoutStackTrace() });
        }

        if (report.Ending == StepEnding.Succeeded && instance.Failures?.RemoveAll(failure => failure.Step == step.Name) is { } rest)
        {
            instance = instance with { Failures = rest.IsEmpty ? null : rest };
        }

        return (instance, report);
    }

    private OpenOperation EndAttempt(OpenOperation step, StepReport report, Instance instance)
    {
        if (report.HasNotBegun)
        {
            return step.WithoutAttempt() with { Runs = Math.Max(0, step.Runs - 1) };
        }

        step = step.WithoutAttempt() with { Lapses = 0 };
        var error = instance.Open.Count > WorkflowLimits.MaxOpenWithWholeErrors ? report.Error?.ToBrief() : report.Error;
        return report.Ending switch
        {
            StepEnding.Succeeded => End(step, new(instance.LastEventAt, report.Value)),
            StepEnding.Failed => End(step with { Failures = step.Failures + 1 }, new(instance.LastEventAt, Error: report.Error)),
            StepEnding.Retrying => step with
            {
                Failures = step.Failures + (report.IsPostponed ? 0 : 1),
                LastError = error,
                Due = WorkflowLimits.Add(now, report.RetryAfter),
            },
            StepEnding.Blocked => step.Suspend(definition.Build, error!),
            _ => step,
        };
    }

    /// <summary>
    /// The failure of a late operation is not recorded, because a catch block would compensate without knowing what came later.
    /// </summary>
    private OpenOperation End(OpenOperation operation, OperationOutcome outcome)
    {
        if (operation.LateAfter is null || outcome.Error is not { } error)
        {
            return operation with { Outcome = outcome, LastError = null };
        }

        var message = $"'{operation.Name}' was added to the code, and failed when the instance caught up with it: {error.Message} Correct "
            + "the cause and resume the instance, or guard the operation with IsChanged.";
        var reason = StoredError.Create("catch-up-failed", message) with { Cause = error.Cause, Failure = error.Failure };
        return operation.Suspend(definition.Build, reason) with { Failures = 0 };
    }
}
