using System.Diagnostics;
using System.Text;
using Mesh.Contracts;

namespace Mesh.Workflows;

/// <summary>Handles the requests that begin, end or remove a run.</summary>
internal readonly struct InstanceLife(WorkflowEngine engine, string key, InstanceStore store)
{
    /// <summary>The request context of the caller, as a run stores it.</summary>
    public static RawJson? CurrentContext => AmbientContext.Current is { } context ? new(Encoding.UTF8.GetString(context.Json)) : null;

    private WorkflowDefinition Definition => engine.Definition;

    private InstanceEvents Events => new(Definition, key, store.Now, store.SentAt);

    private WaitingStarts Starts => new(engine, key, store);

    private string Name => $"{Definition.Service}/{key}";

    public async ValueTask StartAsync<T>(T input, WorkflowStartOptions? options = null)
    {
        var json = Definition.Values.WriteArgument(input, "input");
        WorkflowArguments.ThrowIfInvalid(options);
        var isWithdrawn = await Starts.IsWithdrawnAsync().ConfigureAwait(false);
        await store.HoldStartAsync().ConfigureAwait(false);
        var existing = EndIfTimedOut();
        var restart = options?.Restart ?? default;

        // A stopped start that only repeats the start of a run that has ended is handled as usual.
        var stopped = Starts.TakeCurrent();
        if (stopped is not null && (existing.Id != stopped.Run || existing.IsActive || InstanceEvents.MayStart(existing, restart)))
        {
            Starts.Discard(stopped, existing, json, restart);
            return;
        }

        if (restart != WorkflowRestart.Never)
        {
            ThrowIfBeingCancelled();
        }

        var mayStart = InstanceEvents.MayStart(existing, restart);
        if (mayStart && isWithdrawn)
        {
            store.EndAtStart(Events.Stop(store.CreateRun(json), InstanceEvents.Cancellation), json);
        }
        else if (mayStart)
        {
            await BeginAsync(store.CreateRun(json, options?.Timeout), json).ConfigureAwait(false);
        }
        else if (InstanceEvents.HasOtherInput(existing, json) && !await HasEquivalentInputAsync<T>(json).ConfigureAwait(false))
        {
            throw MeshException.Refused(
                "already-started", $"The workflow instance {Name} already exists with another input. Use a new key for each instance.");
        }
        else if (stopped is null && !existing.IsActive && !InstanceEvents.HasInput(existing))
        {
            engine.Monitor.OnStartIgnored(key); // without an input, Mesh cannot tell a repeated start from a new one
        }

        store.MessageAnswer?.Result = ChildWatch.WriteRun(store.Instance.Id);
    }

    /// <summary>Refuses a restart. Passing it to the run that is ending would leave the caller without a run.</summary>
    public void ThrowIfBeingCancelled()
    {
        if (store.Instance is { IsActive: true, CancelledAt: not null })
        {
            throw MeshException.Refused(
                "not-ended", $"The workflow instance {Name} is being cancelled. Wait until it has ended, and then start it again.");
        }
    }

    /// <summary>The reminder can be late, and a run whose time has passed must not accept a start or a signal.</summary>
    public Instance EndIfTimedOut() =>
        store.Instance.TimeoutAt <= store.Now && store.Instance.IsActive ? store.End(Events.TimeOut(store.Instance)) : store.Instance;

    /// <summary>Stores a run from <see cref="InstanceStore.CreateRun"/>, in the context and the trace of the current request.</summary>
    public ValueTask<Instance> BeginAsync(Instance run, RawJson input) => store.StartAsync(
        run,
        new("start", WorkflowOperationKind.Start, store.Now)
        {
            Value = input,
            Context = CurrentContext,
            Trace = Activity.Current is { Recorded: true, IdFormat: ActivityIdFormat.W3C } span ? span.Id : null,
        });

    public async ValueTask<Instance> CancelAsync()
    {
        var instance = store.Instance;
        return instance is { IsActive: true, CancelledAt: null }
            ? await store.AdvanceAsync(Events.Cancel(instance)).ConfigureAwait(false)
            : instance;
    }

    public async ValueTask CancelForCallerAsync()
    {
        await Starts.StopAsync(InstanceEvents.Cancellation).ConfigureAwait(false);
        Events.ThrowIfNotStarted(store.Instance);
        await CancelAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// A parent sends its cancellation as a message. If no parent waits for a later run, the message was meant for an earlier one.
    /// </summary>
    public async ValueTask<Instance> CancelForSystemAsync()
    {
        if (!store.IsOneWay && store.Instance.IsActive)
        {
            await Starts.StopAsync(InstanceEvents.Cancellation).ConfigureAwait(false);
        }

        return store.IsOneWay && store.Instance is { Restarts: > 0, Parents: [] } later ? later : await CancelAsync().ConfigureAwait(false);
    }

    /// <inheritdoc cref="WaitingStarts.WithdrawAsync"/>
    public ValueTask WithdrawAsync(string id) => Starts.WithdrawAsync(id);

    public ValueTask<Instance> ResumeAsync()
    {
        Events.ThrowIfNotActive(store.Instance);
        return store.AdvanceAsync(InstanceEvents.Resume(store.Instance));
    }

    public ValueTask<Instance> RetryStepsAsync()
    {
        Events.ThrowIfNotActive(store.Instance);
        return store.AdvanceAsync(Events.EndRetryPauses(store.Instance));
    }

    /// <inheritdoc cref="IWorkflowSystem.EndSleepAsync"/>
    public async ValueTask<bool> EndSleepAsync(string run)
    {
        if (!InstanceStates.IsUnchanged(store.Instance, run, nameof(BackgroundState.Scheduled)))
        {
            return false;
        }

        await store.AdvanceAsync(Events.EndFirstSleep(store.Instance)).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc cref="IWorkflowSystem.DiscardAsync"/>
    public async ValueTask<bool> DiscardAsync(string run, string state)
    {
        if (!InstanceStates.IsUnchanged(store.Instance, run, state))
        {
            return false;
        }

        if (store.Instance.IsActive)
        {
            await TerminateAsync("An operator", "the instance was deleted.").ConfigureAwait(false);
        }
        else
        {
            await DeleteAsync().ConfigureAwait(false);
        }

        return true;
    }

    public async ValueTask<Instance> TerminateForOperatorAsync(string? reason)
    {
        Events.ThrowIfNotActive(store.Instance);
        return await TerminateAsync("An operator", reason).ConfigureAwait(false);
    }

    public async ValueTask TerminateForCallerAsync(string? reason) => await TerminateAsync("A caller", reason).ConfigureAwait(false);

    public ValueTask DeleteAsync()
    {
        if (store.Instance.IsActive)
        {
            throw MeshException.Refused("not-ended", $"The workflow instance {Name} has not ended. Cancel or terminate it first.");
        }

        return store.Instance.Phase == WorkflowPhase.NotStarted ? default : Starts.DeleteInstanceAsync();
    }

    public async ValueTask<bool> CanRetryAsync() => store.Instance.HasFailed && await IsRetryableAsync(store.Instance).ConfigureAwait(false);

    public async ValueTask<Instance> RetryAsync()
    {
        var instance = store.Instance;
        Events.ThrowIfNotStarted(instance);
        if (!instance.HasFailed)
        {
            throw MeshException.Refused(
                "not-retryable", $"The workflow instance {Name} cannot be retried, because it is {instance.Phase}.");
        }

        var (plan, why) = await TryPlanRetryAsync(instance).ConfigureAwait(false);
        if (plan is null)
        {
            throw MeshException.Refused(
                "not-retryable",
                $"The workflow instance {Name} cannot be retried, because {why}. "
                + "Start it again with WorkflowRestart, or delete and start it.");
        }

        foreach (var number in plan.Removed)
        {
            store.History.Remove(number);
        }

        if (plan.Start is { } start)
        {
            store.History.Set(start.Number, RawJson.FromRecord(start.Entry));
        }

        var ends = engine.Ends;
        store.AfterCommit(() => ends.Forget(instance.Id));
        return await store.AdvanceAsync(plan.Instance).ConfigureAwait(false);
    }

    public async ValueTask WakeAsync()
    {
        var instance = store.Instance;
        if (instance.IsActive)
        {
            var after = await store.AdvanceAsync(instance).ConfigureAwait(false);
            await store.PaceAsksAsync(instance, after).ConfigureAwait(false);
        }
        else if (instance is { MayNeedRetry: true, IsRetryable: null })
        {
            store.Update(instance with { IsRetryable = await IsRetryableAsync(instance).ConfigureAwait(false) });
        }
        else if (instance.EndedAt + Definition.Settings.KeepFor > store.Now) // keep-for has been raised
        {
            store.Update(instance);
        }
        else if (await IsNeededByParentAsync(instance).ConfigureAwait(false))
        {
            store.PostponeDeletion();
        }
        else if (!instance.IsKept)
        {
            await Starts.DeleteInstanceAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<bool> IsRetryableAsync(Instance instance)
    {
        try
        {
            return (await PlanRetryAsync(instance).ConfigureAwait(false)).Plan is not null;
        }
        catch (WorkflowFaultException)
        {
            return true; // the replay may only have been slow, and a deletion cannot be undone
        }
    }

    /// <summary>Without the child, a retry of the parent would start it again, and so repeat its completed steps.</summary>
    private async ValueTask<bool> IsNeededByParentAsync(Instance instance) =>
        instance is { MayNeedRetry: true, StartedFor: { Parent: { } name } watch }
        && await engine.Host.ReadInstanceAsync(SystemCalls.ParseTarget(name)).ConfigureAwait(false) is { } parent
        && parent.MayAwait(watch);

    private async ValueTask<Instance> TerminateAsync(string who, string? reason)
    {
        var error = InstanceEvents.CreateTermination(who, reason);
        await Starts.StopAsync(error).ConfigureAwait(false);
        Events.ThrowIfNotStarted(store.Instance);
        return store.Instance.IsActive ? store.End(Events.Stop(store.Instance, error)) : store.Instance;
    }

    /// <summary>The trial replays run the workflow's code, so they have the time limit of a turn.</summary>
    /// <exception cref="WorkflowFaultException">A replay has failed.</exception>
    private async ValueTask<(RetryPlan? Plan, string? Why)> PlanRetryAsync(Instance instance)
    {
        var rows = await store.ReadHistoryAsync().ConfigureAwait(false);
        var planner = new RetryPlanner(Definition, engine.Replayer, key, instance, rows, store.Now);
        (RetryPlan?, string?) planned = default;
        await engine.Turns.RunAsync(instance.Id, Plan).ConfigureAwait(false);
        return planned;

        TurnResult Plan()
        {
            planned = planner.Plan();
            return new(instance);
        }
    }

    private async ValueTask<(RetryPlan? Plan, string? Why)> TryPlanRetryAsync(Instance instance)
    {
        try
        {
            return await PlanRetryAsync(instance).ConfigureAwait(false);
        }
        catch (WorkflowFaultException fault)
        {
            return (null, $"its replay has failed: {fault.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Dictionaries and sets can have another order in each process, so equal inputs can have different hashes.</summary>
    private async ValueTask<bool> HasEquivalentInputAsync<T>(RawJson input) =>
        await store.ReadInputAsync().ConfigureAwait(false) is { } stored && Definition.Values.AreEquivalent<T>(stored, input);
}
