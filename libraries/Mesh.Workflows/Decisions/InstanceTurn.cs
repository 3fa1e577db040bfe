using System.Text;
using Mesh.Contracts;

namespace Mesh.Workflows;

/// <summary>Gives a workflow's method all events that wait for it, and decides which work begins. It does no I/O. Use it once.</summary>
/// <param name="definition">The workflow.</param>
/// <param name="key">The key of the instance.</param>
/// <param name="before">The instance, including the event that has caused the turn.</param>
/// <param name="facts">The facts about the node.</param>
internal sealed class InstanceTurn(WorkflowDefinition definition, string key, Instance before, TurnFacts facts)
{
    private readonly OrderedDictionary<string, OpenOperation> _open = [];
    private readonly List<StepAttempt> _attempts = [];
    private readonly List<string> _lost = [];
    private readonly List<string> _late = [];
    private Instance _instance = Instance.None; // receives the changes of the turn
    private bool _hasMore;
    private string? _leftLimit;

    /// <summary>The time of the instance, which stays ahead of a node whose clock is behind.</summary>
    private DateTimeOffset Now => before.LastEventAt > facts.Now ? before.LastEventAt : facts.Now;

    /// <summary>Runs the turn. If the code has a fault, the result keeps the event and none of its consequences.</summary>
    /// <param name="getExecution">Returns the cached execution, or replays the instance. The turn owns the execution.</param>
    public TurnResult Run(Func<ReplayResult> getExecution)
    {
        Execution? execution = null;
        _instance = before;
        try
        {
            (execution, var late) = getExecution();
            _late.AddRange(execution.LateMessages);
            execution.LateMessages.Clear();
            ExpireLeases();
            return late.Count > 0 ? CatchUp(execution, execution.Open[late[0]]) : Advance(execution);
        }
        catch (WorkflowFaultException fault)
        {
            execution?.Dispose();
            return Block(fault);
        }
    }

    /// <summary>Returns the result of a turn that has failed.</summary>
    public TurnResult Block(WorkflowFaultException fault) =>
        new(before.Block(fault.ToError().Restrict(definition.Settings.StoresExceptions), Now, fault.IsLasting ? definition.Build : null))
        {
            Fault = fault,
        };

    private void ExpireLeases()
    {
        // The replay has already recorded the late operations that have an outcome.
        foreach (var operation in before.Open.Where(open => open.LateAfter is null || open.Outcome is null))
        {
            var isExpired = Leases.HasExpired(operation, facts.Now);
            if (isExpired && !facts.HasAttempt(key, operation.Attempt!))
            {
                _lost.Add(operation.Name);
                _open[operation.Name] = Leases.Lapse(operation, definition);
            }
            else
            {
                _open[operation.Name] = isExpired ? Leases.Renew(operation, facts.Now) : operation;
            }
        }
    }

    /// <summary>Runs an operation that was added to the past of the instance. All other events wait until it has ended.</summary>
    private TurnResult CatchUp(Execution execution, Operation late)
    {
        var open = _open.GetValueOrDefault(late.Name) ?? CreateOpen(late);
        if (open.LateAfter is null)
        {
            _late.Add(late.Name);
        }

        // An operation that was moved to an earlier place may already have ended. If it has failed, it runs again.
        open = open with { LateAfter = execution.Recorded.Position, Outcome = open.Outcome?.Error is null ? open.Outcome : null };
        _hasMore = open.Outcome is not null;
        _open[late.Name] = Begin(execution, open, late);
        foreach (var other in _open.Values
            .Where(other => other is { LateAfter: not null, IsIdle: true } && other.Name != late.Name).ToArray())
        {
            _open.Remove(other.Name); // added by an earlier build; added again if this build has the operation
        }

        foreach (var other in _open.Values.Where(other => other.QueuedAt is not null && other.Name != late.Name).ToArray())
        {
            _open[other.Name] = other with { QueuedAt = null }; // it could not use a worker yet
        }

        _instance = _instance with { Build = "" }; // no build replays exactly until all late operations have run
        return CreateResult(execution);
    }

    private TurnResult Advance(Execution execution)
    {
        _instance = _instance with { Build = definition.Build };
        foreach (var late in _open.Values.Where(open => open.LateAfter is not null).ToArray())
        {
            _open[late.Name] = late with { LateAfter = null }; // this build does not need to catch it up
        }

        for (var events = 0; ; events++)
        {
            while (execution.TryDeliverRecorded())
            {
                // A retired operation that was moved to a later place gets its recorded outcome.
            }

            Synchronize(execution);
            if (execution.History.HasRemovalBacklog)
            {
                _hasMore = true;
                break;
            }

            if (HasEnded(execution))
            {
                _open.Clear();
                TakeView(execution);
                return CreateResult(execution, hasEnded: true);
            }

            if (NextEvent.Find(_instance, _open.Values, execution, Now) is not var (entry, signal)
                || (signal is null && IsDueAfterMessage(entry)))
            {
                break;
            }

            if (IsCommitDue(execution, events))
            {
                _hasMore = true;
                break;
            }

            if (entry.Kind == WorkflowOperationKind.Cancel)
            {
                _instance = _instance with { IsCancelRecorded = true };
            }
            else
            {
                _open.Remove(entry.Name);
            }

            if (signal is not null)
            {
                if (!definition.Settings.InspectsTasks)
                {
                    ForgottenReceives.ThrowIfForgotten(execution, entry.Name);
                }

                _instance = _instance with { Signals = _instance.Signals.Remove(signal, ReferenceEqualityComparer.Instance) };
            }

            execution.Record(entry);
        }

        foreach (var operation in execution.Open.Values.Where(operation => operation.IsWork))
        {
            // A dropped operation stays open until the instance ends, because a replay asks for it again.
            var open = _open[operation.Name];
            if (operation.Contender is { HasEnded: true })
            {
                open = open with { DelaysRace = true };
            }

            _open[operation.Name] = IsDropped(execution, operation) ? open.WithoutAttempt() : Begin(execution, open, operation);
        }

        TakeView(execution);
        return CreateResult(execution);
    }

    /// <summary>
    /// Copies the method's view into the instance. Only a turn that advances does so, because a method that is catching up has not reached
    /// its latest view.
    /// </summary>
    private void TakeView(Execution execution)
    {
        if (execution.Output.View is { } view && view != _instance.View)
        {
            _instance = _instance with { View = view };
        }
    }

    /// <summary>
    /// Returns whether an operation must not begin another attempt.
    /// After the method has thrown, its compensation may be over, so no attempt begins. The exception is work that the method itself has
    /// asked for just before, which in ordinary C# would already be running. The same holds for a step that has never run and
    /// only lacks a worker, so that the load of a node does not decide which steps run.
    /// </summary>
    private bool IsDropped(Execution execution, Operation operation) =>
        execution.ThrewInRun is { } run
        && _open[operation.Name] is { IsIdle: true } and not { QueuedAt: not null, Runs: 0, Failures: 0, Lapses: 0 }
        && (operation.Run > run || before.Open.Exists(open => open.Name == operation.Name));

    /// <summary>Such a deadline is left to the reminder, because further messages that were sent in time may be waiting.</summary>
    private bool IsDueAfterMessage(HistoryEntry entry) =>
        entry.Kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive && entry.At > facts.SentAt
        && before.Open.Exists(open => open.Name == entry.Name && open.Due == entry.At);

    private static bool IsCommitDue(Execution execution, int events) =>
        Math.Max(events, Math.Max(execution.History.AddedCount, execution.MessageCount)) >= WorkflowLimits.EventsPerTurn
        || Math.Max(execution.History.AddedBytes + execution.Output.AnswerBytes, execution.MessageBytes) >= WorkflowLimits.BytesPerTurn;

    /// <summary>Makes the stored operations match those that the method waits for.</summary>
    private void Synchronize(Execution execution)
    {
        for (var index = _open.Count - 1; index >= 0; index--)
        {
            // Retired work that is in progress stays until it has ended, because the method may ask for it later.
            var open = _open.GetAt(index).Value;
            if ((open.IsIdle || open.WaitsForEnd) && !execution.Open.ContainsKey(open.Name))
            {
                _open.RemoveAt(index);
            }
        }

        foreach (var operation in execution.Open.Values)
        {
            var isNew = !_open.TryGetValue(operation.Name, out var stored);
            if (isNew)
            {
                _open[operation.Name] = stored = execution.Recorded.FindRetried(operation)?.Reopen(Now) ?? CreateOpen(operation);
            }

            // A wait without a due time was reopened by a retry of the instance. A stored wait is not checked again, so it always replays.
            if (stored is { WaitsForEnd: true, Outcome: null } && (isNew || stored.Due is null))
            {
                execution.CheckWait(operation);
                _open[operation.Name] = CreateOpen(operation);
            }
        }
    }

    /// <summary>
    /// Creates the stored form of an operation. A wait begins when it is stored. If it began at the method's time, it could be over before
    /// a blocked instance is repaired.
    /// </summary>
    private OpenOperation CreateOpen(Operation operation) => new(operation.Name, operation.Kind, Now)
    {
        Target = operation.Target,
        Due = (operation.Until - Now ?? operation.Duration) is { } duration ? WorkflowLimits.Add(Now, duration) : null,
    };

    private bool HasEnded(Execution execution)
    {
        if (!execution.Result.IsCompleted)
        {
            if (execution.Open.Count == 0 && definition.Safeguards.IsOn(Safeguard.OneThread))
            {
                throw WorkflowScheduler.CreateForeignAwaitFault();
            }

            return false;
        }

        if (definition.Safeguards.IsOn(Safeguard.BugsBlock) && MethodEnd.FindFault(execution) is { } fault)
        {
            throw fault;
        }

        return execution.Open.Values.All(operation => IsDropped(execution, operation))
            || !definition.Safeguards.IsOn(Safeguard.EndAwaitsWork);
    }

    /// <summary>Begins or cancels a step, a call or a child, if it is time for that.</summary>
    private OpenOperation Begin(Execution execution, OpenOperation open, Operation operation)
    {
        if (!open.IsIdle)
        {
            // A late operation belongs before the cancellation, so it runs to its end.
            var isToBeCancelled = operation.Token.IsCancellationRequested
                && open is { Attempt: not null, IsCancelling: false, LateAfter: null };
            return isToBeCancelled ? Cancel(execution, open) : open;
        }

        var limit = open.Slot?.Limit;
        open = Slots.DropIfChanged(open, operation.Step?.Options);
        if (limit is not null && open.Slot is null)
        {
            _leftLimit = limit;
        }

        var hasUnknownLimit = open.WaitsForLimit && !definition.Settings.Limits.ContainsKey(limit!);
        if (open.SuspendedIn == definition.Build || (open.Due > facts.Now && open.QueuedAt is null && !hasUnknownLimit))
        {
            return open;
        }

        if (operation.Message is var (to, call))
        {
            var maxBytes = operation switch
            {
                { Kind: WorkflowOperationKind.Child } => ChildWatch.MaxRunBytes,
                { CanCatchUp: true } => 0,
                _ => WorkflowValues.MaxBytes,
            };
            var replyTo = SystemCalls.CreateReplyAddress(definition.Service, key, facts.CreateId(), maxBytes);
            execution.Send(to, new(call.Method, call.Arguments) { ReplyTo = replyTo });
            return open with { Attempt = replyTo.Id, SuspendedIn = null, Target = operation.Target, IsVoid = operation.CanCatchUp };
        }

        // A paused step gives its slot back. It would otherwise hold up other workflows, and exceed the rate after the pause.
        if (facts.Pauses.HoldsService(definition.Service, facts.Now))
        {
            return Enqueue(open with { Slot = null });
        }

        if (open.Slot is { IsGranted: true } slot && facts.Pauses.HoldsSlot(slot.Limit, slot.Partition, facts.Now))
        {
            open = open with { Slot = null };
        }

        if (operation.Step!.Options is { Limit: not null } options && open.Slot is not { IsGranted: true })
        {
            // A suspect asks its limit only when it may run, because it would keep the slot from all other steps.
            return open.Slot is null && facts.IsPaced(open)
                ? Enqueue(open)
                : Slots.Ask(open with { QueuedAt = null }, options, definition.Settings, facts);
        }

        if (facts.TryReserve(open) is not { } worker)
        {
            return open.Slot is not null && facts.IsPaced(open) ? EnqueuePaced(open) : Enqueue(open);
        }

        var origin = new StepOrigin(key, before.Id, execution.Workflow, execution.Context, execution.Trace);
        var postponedSince = open.LastError?.Failure?.PostponedSince
            ?? (open.LastError?.Code == RetryLaterRules.Code ? open.StartedAt : facts.Now); // a brief error lacks the time
        var begun = Leases.Begin(open with { IsVoid = operation.CanCatchUp, RunsAlone = worker.IsAlone }, facts.CreateId(), facts.Now);
        _attempts.Add(new(begun.Attempt!, open.Name, open.Failures + 1, begun.Runs, operation.Step, origin)
        {
            Checkpoint = open.Checkpoint,
            Worker = worker,
            PostponedSince = postponedSince,
            MayBePostponed = RetryLaterRules.IsFree(facts.Now - postponedSince),
            ContendedSlot = open.Slot is { IsContended: true } ? open.Slot : null,
        });
        return begun;
    }

    /// <summary>Lets a step wait for a worker. The step has a due time only if the key's next owner may not find it in the queue.</summary>
    private OpenOperation Enqueue(OpenOperation step)
    {
        // A step whose attempt was lost or interrupted keeps its place. A pause before a retry, or for a limit, is not part of this wait.
        var since = step is { Failures: 0, Slot: null, LastError: not { Code: RetryLaterRules.Code } } ? step.StartedAt : facts.Now;
        step = step with { QueuedAt = step.QueuedAt ?? since, SuspendedIn = null };
        if (!facts.IsDraining && !facts.MustPoll)
        {
            return step with { Due = null };
        }

        var pause = WorkflowLimits.GetBusyRetry(facts.IsDraining ? default : Now - step.StartedAt);
        return step.Due > facts.Now ? step : step with { Due = WorkflowLimits.Add(facts.Now, pause) };
    }

    /// <summary>Lets a suspect that has a slot wait while its node asks the other nodes. A longer wait releases the slot.</summary>
    private OpenOperation EnqueuePaced(OpenOperation step)
    {
        var releaseAt = WorkflowLimits.Add(step.QueuedAt ?? facts.Now, WorkflowLimits.PacedSlotTime);
        return releaseAt > facts.Now ? Enqueue(step) with { Due = releaseAt } : Enqueue(step with { Slot = null });
    }

    private static OpenOperation Cancel(Execution execution, OpenOperation open)
    {
        if (open.Kind == WorkflowOperationKind.Child)
        {
            if (!open.IsChildStarted)
            {
                return Withdraw(execution, open);
            }

            execution.Send(SystemCalls.ParseTarget(open.Target!), SystemCalls.Cancel); // new code may name another key
        }

        return open with { IsCancelling = true };
    }

    /// <summary>Tells a child not to begin. The cancellation still follows the child's confirmation, in case the child has begun.</summary>
    private static OpenOperation Withdraw(Execution execution, OpenOperation child)
    {
        if (child.WithdrawnAttempt == child.Attempt)
        {
            return child;
        }

        execution.Send(SystemCalls.ParseTarget(child.Target!), SystemCalls.CreateWithdrawal(child.Attempt!));
        return child with { WithdrawnAttempt = child.Attempt };
    }

    private TurnResult CreateResult(Execution execution, bool hasEnded = false)
    {
        var (history, settings) = (execution.History, definition.Settings);
        CheckLimits(history, Math.Max(execution.MessageBytes, history.AddedBytes + execution.Output.AnswerBytes), execution.MessageCount);
        var messages = execution.TakeMessages();
        foreach (var service in messages.Select(message => message.Stored.To.Service).Distinct())
        {
            if (facts.ValidateReceiver(service) is { } error)
            {
                throw new WorkflowFaultException("invalid-operation", $"{error} Otherwise, call it through IMesh in a step.");
            }
        }

        var instance = _instance with
        {
            Open = [.. _open.Values],
            LastNumber = history.LastNumber,
            IsLarge = before.IsLarge || history.Count > settings.MaxEntries / 2 || history.Bytes > settings.MaxHistoryBytes / 2,
        };
        if (hasEnded)
        {
            instance = MethodEnd.Apply(instance, execution, Now);
            execution.CloseFailures(prefix: "");
            execution.Signals.Close(prefix: "");
            execution.Dispose();
        }
        else
        {
            instance = instance.Open.Find(open => open.SuspendedIn == definition.Build) is { LastError: { } reason }
                ? instance.Block(reason, Now)
                : instance with { Phase = WorkflowPhase.Running, Error = null, BlockedAt = null, BlockedIn = null };
        }

        (var inspections, execution.Inspections) = (execution.Inspections, 0);
        var unhandled = execution.Signals.Take(instance);

        // A method that is catching up has not reached its latest signals.
        var unread = execution.IsReplaying ? instance.Unread : NotedSignal.Append(stored: null, execution.Signals.Unread);
        return new(instance with { Unhandled = NotedSignal.Append(instance.Unhandled, unhandled), Unread = unread })
        {
            Execution = hasEnded ? null : execution,
            History = history.TakeChanges(),
            Messages = messages,
            Answers = execution.Output.TakeAnswers(),
            Attempts = _attempts,
            HasMore = _hasMore,
            Lost = _lost,
            LeftLimit = _leftLimit,
            Late = _late,
            Dropped = hasEnded ? [.. execution.Open.Keys] : [],
            Unobserved = execution.TakeUnobserved(),
            Unhandled = unhandled,
            CompletedLosers = execution.TakeCompletedLosers(),
            MissedResults = execution.TakeMissedResults(),
            RefusedWaits = execution.TakeRefusedWaits(),
            Inspections = inspections,
            Thrown = execution.Scheduler.Thrown.TakeUnhandled(),
        };
    }

    private void CheckLimits(History history, long outputBytes, int messageCount)
    {
        var settings = definition.Settings;
        if (history.Count > settings.MaxEntries || history.Bytes > settings.MaxHistoryBytes)
        {
            throw new WorkflowFaultException(
                "limit-exceeded",
                $"The history has {history.Count} entries with {history.Bytes} bytes; the maximum is {settings.MaxEntries} entries "
                + $"(mesh.workflows.max-entries) and {settings.MaxHistoryBytes} bytes (max-history). Raise the limit for this instance to "
                + "continue, and put repeated work into LoopAsync.");
        }

        var openBytes = _open.Values.Sum(
            open => Encoding.UTF8.GetByteCount(open.Name) + Encoding.UTF8.GetByteCount(open.Target ?? open.Slot?.Partition ?? ""));
        if (_open.Count > WorkflowLimits.MaxOpenOperations || openBytes > WorkflowLimits.MaxOpenBytes)
        {
            throw new WorkflowFaultException(
                "limit-exceeded",
                $"The workflow has {_open.Count} open operations, whose names and keys have {openBytes} bytes; the maximum is "
                + $"{WorkflowLimits.MaxOpenOperations} operations and {WorkflowLimits.MaxOpenBytes} bytes. Work in batches, for example "
                + "with LoopAsync.");
        }

        if (Math.Max(history.AddedCount, messageCount) > WorkflowLimits.EventsPerTurn + WorkflowLimits.MaxEntriesPerEvent
            || outputBytes > WorkflowLimits.BytesPerTurn + WorkflowLimits.MaxBytesPerEvent)
        {
            throw new WorkflowFaultException(
                "limit-exceeded",
                $"The workflow sends or records more than {WorkflowLimits.MaxEntriesPerEvent} operations or "
                + $"{WorkflowLimits.MaxBytesPerEvent} bytes without waiting. Work in batches, and await SleepAsync with a duration of "
                + "zero between them.");
        }
    }
}
