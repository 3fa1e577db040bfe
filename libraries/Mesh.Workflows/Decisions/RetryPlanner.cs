namespace Mesh.Workflows;

/// <summary>How an instance continues after a failure or a timeout.</summary>
/// <param name="Instance">The instance, which is running again.</param>
/// <param name="Removed">The numbers of the entries to remove.</param>
internal sealed record RetryPlan(Instance Instance, IReadOnlyList<long> Removed)
{
    /// <summary>The first entry of the history with a <see cref="GatedRetry"/>; null if that entry does not change.</summary>
    public HistoryRow? Start { get; init; }
}

/// <summary>Decides which operations of an instance that has ended are open again. It does no I/O.</summary>
/// <remarks>
/// A trial replay without the failures decides whether a plan is sound. Whatever the method has recorded because of a failure, such as
/// a compensation in a catch or finally block, is not asked for in that replay.
/// </remarks>
internal sealed class RetryPlanner(
    WorkflowDefinition definition, Replayer replayer, string key, Instance instance, IReadOnlyList<HistoryRow> rows, DateTimeOffset now)
{
    private GatedRetry? Earlier => rows[0].Entry.Retry;

    /// <summary>The entries without the failures that an earlier retry has not reached.</summary>
    private IEnumerable<HistoryRow> Current => rows.Where(row => Earlier?.Failed.Contains(row.Number) != true);

    /// <summary>Returns the plan, or else why the instance cannot be retried.</summary>
    public (RetryPlan? Plan, string? Why) Plan()
    {
        if (instance.CancelledAt is not null)
        {
            return (null, "it was cancelled");
        }

        if (instance.HasTimedOut)
        {
            return PlanAfterTimeout();
        }

        if (FindCause() is not { } cause)
        {
            return (null, "the method itself has failed it, and not a step, a call or a child");
        }

        // An outage fails parallel steps together, but the method throws only one of their exceptions.
        var plan = Try([cause], out var askedAfter);
        HistoryRow[] parallel = [.. Current.Where(row => row.Number > askedAfter && CanRunAgain(row.Entry))];
        plan = (parallel.Length > 1 ? Try(parallel, out _) : null) ?? plan;

        // Behind a semaphore, the steps of a fan-out fail one after the other.
        var (siblings, planned) = (FindSiblings(cause), plan?.Removed.ToHashSet() ?? [cause.Number]);
        HistoryRow[] all =
            [.. Current.Where(row => CanRunAgain(row.Entry) && (siblings.Contains(row.Entry.Name) || planned.Contains(row.Number)))];
        if (definition.Settings.InspectsTasks && (plan is null || !all.All(row => planned.Contains(row.Number))))
        {
            plan = Try(all, out _) ?? TryGated(all, unseen: []) ?? plan;
        }

        plan = TryWithUnseen(all) ?? plan;
        if (plan is null && definition.Safeguards.IsOn(Safeguard.RetriesRespectCompensation))
        {
            return (null, $"it has acted on the failure of '{cause.Entry.Name}', for example by compensating, or its code has changed");
        }

        return (plan ?? new(Reopen([cause]), [cause.Number]), null);
    }

    /// <summary>A call whose result was too large has taken effect.</summary>
    private static bool CanRunAgain(HistoryEntry entry) => entry is { IsCancelled: false, Error.Code: not "result-too-large" };

    private (RetryPlan? Plan, string? Why) PlanAfterTimeout()
    {
        if (instance.OpenAtTimeout is not { } open)
        {
            return (null, "an earlier version of Mesh has not kept the operations that were open at its timeout");
        }

        if (open.Find(operation => operation is { Kind: WorkflowOperationKind.Call, Attempt: not null }) is { } call)
        {
            return (null, $"the call '{call.Name}' was in progress at its timeout, and would take effect twice");
        }

        return (new(Continue() with { Open = open.ConvertAll(Reset), OpenAtTimeout = null }, []), null);

        static OpenOperation Reset(OpenOperation operation) =>
            operation is { Kind: WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive } or { Outcome: not null }
                ? operation
                : operation.WithoutAttempt() with { Failures = 0, SuspendedIn = null, IsChildStarted = false, IsCancelling = false };
    }

    /// <summary>The method may have wrapped the error. The failure is then the last thing that happened.</summary>
    private HistoryRow? FindCause() => Current
        .Where(row => CanRunAgain(row.Entry))
        .OrderBy(row => row.Entry.Error!.IsSameAs(instance.Error!))
        .Where(row => row.Entry.Error!.IsSameAs(instance.Error!) || row.Number == rows[^1].Number)
        .Cast<HistoryRow?>()
        .LastOrDefault();

    /// <summary>Returns the names of the failures that have ended branches of the same fan-out as the cause.</summary>
    private HashSet<string> FindSiblings(HistoryRow cause)
    {
        using var execution = TryReplay(Reopen([]), rows)?.Execution;
        return execution?.Failures.Find(failure => failure.Entry.Name == cause.Entry.Name) is { } thrown
            ? [.. execution.Failures.Where(failure => failure.IsSiblingOf(thrown, execution.Result)).Select(failure => failure.Entry.Name)]
            : [];
    }

    /// <summary>Plans a retry in which all failed operations are open at once. Returns null if the replay does not allow that.</summary>
    /// <param name="failed">The failures, in the order of their numbers.</param>
    /// <param name="askedAfter">The number of the entry after which the method asks for the first of them.</param>
    private RetryPlan? Try(HistoryRow[] failed, out long askedAfter)
    {
        askedAfter = long.MaxValue;
        failed = AddCancelled(failed);
        var reopened = Reopen(failed);
        if (TryReplay(reopened, [.. rows.Except(failed)]) is not { } trial)
        {
            return null;
        }

        // A replay passes over a step without a result if that lets it reach a recorded operation, such as one in a finally block.
        using var execution = trial.Execution;
        if (failed.Any(row => trial.Late.Contains(row.Entry.Name)))
        {
            return null;
        }

        askedAfter = execution.Open.GetValueOrDefault(failed[0].Entry.Name)?.After ?? long.MaxValue;
        return new(trial.Late.Count == 0 ? AddOpenWork(reopened, execution) : reopened, [.. failed.Select(row => row.Number)]);
    }

    /// <summary>Adds the failures that no code had seen before the method threw, as in a window of <c>Task.WhenAny</c>.</summary>
    /// <returns>Null if there are no further such failures, or if the replay does not allow the retry.</returns>
    private RetryPlan? TryWithUnseen(HistoryRow[] known)
    {
        HistoryRow[] others = [.. Current.Where(row => CanRunAgain(row.Entry)).Except(known)];
        var unseen = others.Length > 0 ? replayer.FindUnseenFailures(key, Reopen([]), rows) : [];
        HistoryRow[] added = [.. others.Where(row => unseen.Contains(row.Entry.Name))];
        return added.Length > 0 ? TryGated([.. known.Concat(added).OrderBy(row => row.Number)], unseen) : null;
    }

    /// <summary>Plans a retry in which the failed operations run as the method reaches them.</summary>
    private RetryPlan? TryGated(HistoryRow[] failed, HashSet<string> unseen)
    {
        failed = AddCancelled(failed);
        var reopened = Reopen([]);
        if (!replayer.ReachesWithOpenGates(key, reopened, [.. rows.Except(failed)], failed.Select(row => row.Entry.Name), unseen))
        {
            return null;
        }

        var retry = new GatedRetry(
            Math.Min(failed[0].Number, Earlier?.From ?? long.MaxValue),
            instance.LastNumber,
            [.. failed.Concat(rows.Except(Current)).Select(row => row.Number)]);
        var start = rows[0] with { Entry = rows[0].Entry with { Retry = retry } };
        var trial = TryReplay(reopened, [start, .. rows.Skip(1)]);
        using var execution = trial?.Execution;
        return trial is { Late: [] } ? new(AddOpenWork(reopened, execution!), []) { Start = start } : null;
    }

    /// <summary>The method may have cancelled its other work because of the failure. A replay would cancel that work again.</summary>
    private HistoryRow[] AddCancelled(HistoryRow[] failed) =>
        [.. failed, .. Current.Where(row => row.Number > failed[0].Number && row.Entry.IsCancelled)];

    /// <summary>Adds the other work that a trial is waiting for. The steps that the failure has cut short may have run before.</summary>
    private Instance AddOpenWork(Instance reopened, Execution trial)
    {
        var added = trial.Open.Values
            .ExceptBy(reopened.Open.Select(open => open.Name), open => open.Name)
            .Select(open => trial.Recorded.FindRetried(open)?.Reopen(now)
                ?? (open.Step is null ? null : new OpenOperation(open.Name, open.Kind, now) { Runs = 1 }));
        return reopened with { Open = reopened.Open.AddRange(added.OfType<OpenOperation>()) };
    }

    private ReplayResult? TryReplay(Instance trial, IReadOnlyList<HistoryRow> kept)
    {
        try
        {
            return replayer.Replay(key, trial, kept, isSilent: true);
        }
        catch (WorkflowFaultException)
        {
            return null;
        }
    }

    private Instance Continue() => instance with
    {
        Phase = WorkflowPhase.Running,
        EndedAt = null,
        Error = null,
        IsRetryable = null,
        TimeoutAt = instance.Timeout is { } timeout ? WorkflowLimits.Add(now, timeout) : null,
    };

    /// <summary>No build replays exactly, because the failure has also dropped the waits of other branches.</summary>
    private Instance Reopen(HistoryRow[] failed) => Continue() with
    {
        Build = "",
        View = null, // a catch block may have set it, and the replay sets the earlier view again
        Open = [.. failed.Select(row => row.Entry.Reopen(now))],
    };
}
