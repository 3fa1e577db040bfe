using System.Collections.Immutable;
using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>Handles what steps, limits, services, children, parents and waiters tell an instance.</summary>
internal readonly struct InstanceRequests(WorkflowEngine engine, string key, InstanceStore store)
{
    private WorkflowDefinition Definition => engine.Definition;

    private InstanceEvents Events => new(Definition, key, store.Now, store.SentAt);

    public async ValueTask<StepReportAnswer> ReportAsync(StepReports reports)
    {
        var isPostponed = !InstanceEvents.HasRoomForOutcomes(store.Instance, reports.Ended.Sum(report => report.Bytes));
        var (instance, hasNews) = Events.Report(
            store.Instance, isPostponed ? new([], [.. reports.Running, .. reports.Ended.Select(report => report.Attempt)]) : reports);
        if (hasNews)
        {
            instance = await store.AdvanceAsync(instance).ConfigureAwait(false);
        }
        else if (!ReferenceEquals(instance, store.Instance))
        {
            store.Update(instance);
        }

        var wanted = instance.Open.Where(open => !open.IsCancelling).Select(open => open.Attempt!);
        string[] stop = reports.Running.Count == 0 ? [] : [.. reports.Running.Except(wanted)];
        return new(stop, isPostponed && reports.Ended.Count > 0)
        {
            Obsolete = stop.Length == 0 ? null : [.. stop.Except(instance.Open.Select(open => open.Attempt!))],
        };
    }

    public CheckpointAnswer Checkpoint(StepCheckpoint checkpoint)
    {
        var (instance, answer) = Checkpoints.Store(store.Instance, checkpoint, Definition, store.Now);
        if (!ReferenceEquals(instance, store.Instance))
        {
            store.Update(instance);
        }

        return answer;
    }

    public async ValueTask GrantAsync(SlotGrant grant)
    {
        var instance = store.Instance;
        if (instance.Open.Find(open => open.Slot?.Id == grant.Ticket.Id) is not { } step)
        {
            store.Send(LimitCalls.CreateRelease(grant.Ticket, grant.IsCheck ? ReleaseCause.Checked : ReleaseCause.Unused));
        }
        else if (step is { WaitsForLimit: true, Slot.IsReplacement: false } && grant.ExpiresAt < store.Now)
        {
            if (engine.Host.Pauses.HoldsService(Definition.Service))
            {
                await store.AdvanceAsync(instance.Replace(step, step with { Slot = null, Due = null })).ConfigureAwait(false);
            }
            else
            {
                store.Update(instance.Replace(step, Slots.ReplaceTicket(step)));
            }
        }
        else if (step.Attempt is null)
        {
            var granted = step with { Slot = step.Slot! with { IsGranted = true, IsContended = grant.Ticket.IsContended }, Due = null };
            await store.AdvanceAsync(instance.Replace(step, granted)).ConfigureAwait(false);
        }
        else if (Leases.HasExpired(step, store.Now)) // an instance that catches up does not wake for this lease
        {
            await store.AdvanceAsync(instance).ConfigureAwait(false);
        }
    }

    public void AskAgain(SlotTicket ticket)
    {
        var instance = store.Instance;
        if (instance.Open.Find(open => open.Slot?.Id == ticket.Id) is { Attempt: null, Slot: { } slot } step)
        {
            store.Update(instance.Replace(step, step with { Slot = slot with { Repeats = slot.Repeats + 1 } }));
        }
    }

    public async ValueTask AnswerAsync(string id, RawJson? value, StoredError? error)
    {
        var instance = store.Instance;
        if (instance.Open.Find(open => (open.Attempt ?? EndWaiter.FindId(instance, open)) == id) is not { } operation)
        {
            return; // the instance was terminated, or its wait has ended
        }

        store.AnsweredId = id;
        if (!InstanceEvents.HasRoomForOutcomes(instance, (value?.Bytes ?? 0) + (error?.Bytes ?? 0)))
        {
            throw new PostponedException(
                $"{Definition.Service}/{key} is blocked, and cannot hold more than {WorkflowLimits.MaxWaitingBytes} bytes of results.");
        }

        if (operation is { Kind: WorkflowOperationKind.Child, IsChildStarted: false } && error is null)
        {
            var replyTo = SystemCalls.CreateReplyAddress(Definition.Service, key, id, WorkflowValues.MaxBytes);
            var watch = new ChildWatch(instance.Id, operation.Name)
            {
                Parent = $"{Definition.Service}/{key}",
                IsRestart = instance.Restarts > 0 || Definition.Shape.HasControl, // a deleted run leaves no trace
                Run = ChildWatch.ReadRun(value),
            };
            store.Send(SystemCalls.CreateWatch(operation.Target!, replyTo, watch));
        }

        await store.AdvanceAsync(Events.Answer(instance, operation, value, error)).ConfigureAwait(false);
    }

    public void Watch(ReplyAddress parent, ChildWatch watch)
    {
        var instance = store.Instance;
        if (watch.Run is not null && watch.Run != instance.Id && instance.Phase != WorkflowPhase.NotStarted
            && Definition.Safeguards.IsOn(Safeguard.ParentsGetTheirOwnRun))
        {
            var message = $"The child workflow {Definition.Service}/{key} was started again before its parent had read the result. Use "
                + "NewChild, or start the child again only after its parent has continued.";
            store.Send(parent.CreateFailure("child-replaced", message, default));
            return;
        }

        if (watch.Operation is not null && instance.StartedFor is { } first && !first.IsSameOperation(watch))
        {
            if (FindDuplicate(first, watch, Definition) is { } why)
            {
                var message = $"'{watch.Operation}' would not run its child {Definition.Service}/{key}, because {why}";
                store.Send(parent.CreateFailure(ChildWatch.DuplicateCode, message, default));
                return;
            }

            var (monitor, childKey) = (engine.Monitor, key);
            store.AfterCommit(() => monitor.OnChildShared(childKey, first, parent, watch));
        }
        else if (watch.Operation is not null && instance.Phase != WorkflowPhase.NotStarted)
        {
            instance = instance with { StartedFor = watch with { Run = null } };
            store.Update(instance);
        }

        if (!instance.IsActive)
        {
            store.Send(SystemCalls.CreateAnswer(parent, instance));
        }
        else if (instance.Parents.Count >= WorkflowLimits.MaxParents)
        {
            var message = $"{WorkflowLimits.MaxParents} workflows already wait for {Definition.Service}/{key}. Give each parent its own "
                + "child.";
            store.Send(parent.CreateFailure("too-many-parents", message, default));
        }
        else
        {
            store.Update(instance with { Parents = instance.Parents.Add(parent) });
        }
    }

    public void AddWaiter(EndWaiter waiter)
    {
        var instance = store.Instance;
        if (instance is { IsActive: false, Phase: not WorkflowPhase.NotStarted })
        {
            store.Send(waiter.CreateAnswer(instance.Phase));
            return;
        }

        var waiters = (EndWaiter.RemoveExpired(instance.Waiters, store.Now) ?? []).RemoveAll(other => other.Id == waiter.Id).Add(waiter);
        if (waiters.Count > WorkflowLimits.MaxWaiters || RawJson.FromRecord(waiters).Bytes > WorkflowLimits.MaxWaiterBytes)
        {
            var message = $"Too many workflows wait for the end of {Definition.Service}/{key}; the maximum is {WorkflowLimits.MaxWaiters}, "
                + $"and {WorkflowLimits.MaxWaiterBytes} bytes for their addresses. Let one workflow wait, and signal the others.";
            store.Send(waiter.CreateFailure("too-many-waiters", message));
            return;
        }

        SetWaiters(waiters);
    }

    public void RemoveWaiter(EndWaiter waiter)
    {
        if (store.Instance.Waiters is { } waiters && waiters.Exists(other => other.Id == waiter.Id))
        {
            SetWaiters(waiters.RemoveAll(other => other.Id == waiter.Id));
        }
    }

    private void SetWaiters(ImmutableList<EndWaiter> waiters)
    {
        store.Update(store.Instance with { Waiters = waiters.IsEmpty ? null : waiters });
        if (store.Instance.Phase == WorkflowPhase.NotStarted)
        {
            store.Delete(store.Instance.Stopped); // the key exists only for as long as it has waiters or stopped starts
        }
    }

    /// <summary>Returns why an operation must not get the outcome of a child that another operation has started; null if it may.</summary>
    private static string? FindDuplicate(ChildWatch first, ChildWatch watch, WorkflowDefinition definition)
    {
        if (first.ParentId == watch.ParentId && OperationNames.AreOfDifferentRounds(first.Operation!, watch.Operation!))
        {
            return $"'{first.Operation}' has already used that key. Use NewChild, or put the number of the round into the key.";
        }

        return first.ParentId != watch.ParentId && watch.IsRestart && first.Parent == watch.Parent
            && definition.Safeguards.IsOn(Safeguard.RunsAreSeparate)
            ? "an earlier run of the parent has already used that key. Use NewChild, or delete the child and resume the parent."
            : null;
    }
}
