namespace Mesh.Workflows;

/// <summary>Creates the execution of an instance from its history, and decides whether this build's code fits that history.</summary>
/// <param name="definition">The workflow.</param>
/// <param name="activator">Creates the workflow's objects.</param>
/// <param name="onOtherThread">Receives the key, the ID and the fault of an instance whose code has continued on another thread.</param>
internal sealed class Replayer(
    WorkflowDefinition definition, WorkflowActivator activator, Action<string, string, WorkflowFaultException>? onOtherThread = null)
{
    private const int MaxNamesInMessage = 3;

    /// <summary>Describes both sides of a difference between the code and an instance.</summary>
    public static WorkflowFaultException CreateMismatch(IReadOnlyList<string> added, IReadOnlyList<string> missing, bool isSameBuild)
    {
        var difference = (added.Count, missing.Count) switch
        {
            (_, 0) => $"asks for {List(added)}, which the instance has not recorded",
            (0, _) => $"no longer asks for {List(missing)}",
            _ => $"asks for {List(added)}, and no longer for {List(missing)}",
        };
        if (isSameBuild)
        {
            return new(
                "not-deterministic",
                $"The same build took another path in a replay: it {difference}. Move whatever can change between runs into a step, and "
                + "let steps only return values, without changing the workflow's objects.");
        }

        var remedy = added.Count == 0
            ? $"If the operation was removed or moved to a later place, add [Retired(\"{OperationNames.GetOwnName(missing[0])}\")] to the "
                + "class."
            : "Restore a renamed operation's name, or guard new operations and conditions with IsChanged. Use [Retired] only for an "
                + "operation that was removed.";
        return new("code-mismatch", $"The code {difference}. {remedy}");

        static string List(IReadOnlyList<string> names) => string.Join(", ", names.Take(MaxNamesInMessage).Select(name => $"'{name}'"))
            + (names.Count > MaxNamesInMessage ? $" and {names.Count - MaxNamesInMessage} more" : "");
    }

    /// <summary>Replays an instance. The caller owns the execution.</summary>
    /// <exception cref="WorkflowFaultException">The code has broken a rule, or does not fit the instance.</exception>
    public ReplayResult Replay(string key, Instance instance, IReadOnlyList<HistoryRow> rows, bool isSilent = false)
    {
        var stored = instance.Open.Where(open => open.LateAfter is null || open.Outcome is null).ToDictionary(open => open.Name);
        var execution = CreateExecution();
        try
        {
            execution.Begin(activator);
            if (!execution.IsReplaying)
            {
                return new(execution, []);
            }

            // A trial run skips added operations. They are new, and not renamed, only if the method then asks for all recorded operations.
            var skipped = new List<string>();
            while (FindAdded(execution, stored) is { } added && skipped.Count < WorkflowLimits.MaxOpenOperations)
            {
                skipped.Add(added.Name);
                execution.Skip(added);
            }

            Check(execution, instance, stored, skipped);
            if (skipped.Count == 0 || !definition.Safeguards.IsOn(Safeguard.AddedOperationsRunLate))
            {
                execution.IsReplaying = false;
                return new(execution, []);
            }

            execution.Dispose();
            execution = CreateExecution();
            execution.Begin(activator);
            return FindAdded(execution, stored)?.Name == skipped[0]
                ? new(execution, skipped)
                : throw CreateMismatch([], skipped, isSameBuild: true);
        }
        catch
        {
            execution.Dispose();
            throw;
        }

        Execution CreateExecution() => new(definition, key, instance, rows, CreateListener(key, instance.Id)) { IsSilent = isSilent };
    }

    /// <summary>Returns the failures that the method has first seen when it threw, such as those of a final <c>Task.WhenAll</c>.</summary>
    public HashSet<string> FindUnseenFailures(string key, Instance instance, IReadOnlyList<HistoryRow> rows)
    {
        try
        {
            using var whole = Replay(key, instance, rows, isSilent: true).Execution;
            using var execution = new Execution(definition, key, instance, rows, static _ => { }) { IsSilent = true };
            execution.Begin(activator);
            var unseen = new HashSet<FailedOperation>();
            while (execution.Runs + 1 < whole.ThrewInRun && execution.TryDeliverRecorded())
            {
                // A message in the same run may be a compensation.
                if (execution.Failures is [.., { IsUnobserved: true } failure] && failure.Run == execution.Runs
                    && execution.OperationsWithoutWait == execution.Open.Values.Count(open => open.Run == execution.Runs))
                {
                    unseen.Add(failure);
                }
            }

            unseen.RemoveWhere(failure => !failure.IsUnobserved);
            execution.TryDeliverRecorded();
            _ = execution.Result.Exception; // the method's own task does not count as unobserved
            unseen.RemoveWhere(failure => failure.IsUnobserved);
            if (unseen.Count > 0 && execution.OperationsWithoutWait == 0)
            {
                unseen.UnionWith(execution.Failures.Where(failure => failure.Run == execution.Runs)); // the last branch of the fan-out
            }

            return [.. unseen.Select(failure => failure.Entry.Name)];
        }
        catch (WorkflowFaultException)
        {
            return [];
        }
    }

    /// <summary>
    /// Whether the method asks for all recorded and some further operations if its semaphores admit every branch, and if the operations
    /// whose failures it has not seen succeed.
    /// </summary>
    public bool ReachesWithOpenGates(
        string key, Instance instance, IReadOnlyList<HistoryRow> rows, IEnumerable<string> operations, HashSet<string> unseen)
    {
        using var execution = new Execution(definition, key, instance, rows, static _ => { }) { IsSilent = true };
        try
        {
            execution.Begin(activator);
            SemaphoreSlim? gate = null;
            for (var releases = 0; releases < definition.Settings.MaxEntries; releases++)
            {
                while (execution.TryDeliverRecorded())
                {
                    // A branch that ends releases its semaphore by itself.
                }

                if (execution.Open.Values.FirstOrDefault(open => unseen.Contains(open.Name)) is { } failed)
                {
                    execution.Skip(failed);
                    continue;
                }

                gate = gate is not null && HoldsBranch(gate) ? gate : FindGate();
                if (gate is null)
                {
                    break;
                }

                execution.Scheduler.Run(() => gate.Release());
            }

            return execution.Recorded.FirstRequired is null
                && operations.All(name => execution.Open.ContainsKey(name) || execution.WasSkipped(name));
        }
        catch (WorkflowFaultException)
        {
            return false;
        }

        // The semaphore of an injected service must not be released.
        bool HoldsBranch(SemaphoreSlim semaphore) => TaskInternals.HasWaiterOn(semaphore, execution.Scheduler);

        SemaphoreSlim? FindGate() => InspectedOperation.FindMethods(execution.Result, execution.Open.Values)
            .SelectMany(method => method.GetVariables())
            .Select(variable => variable.Value)
            .OfType<SemaphoreSlim>()
            .FirstOrDefault(HoldsBranch);
    }

    private Action<WorkflowFaultException> CreateListener(string key, string instanceId) =>
        fault => onOtherThread?.Invoke(key, instanceId, fault);

    /// <summary>Delivers recorded outcomes, until only an operation that can be caught up is in the way. Returns null at the end.</summary>
    private Operation? FindAdded(Execution execution, Dictionary<string, OpenOperation> stored)
    {
        while (true)
        {
            var isStalled = execution.Recorded.FirstRequired is { } next
                ? next.Kind != WorkflowOperationKind.Cancel && !execution.Open.ContainsKey(next.Name)
                : FindMissing(execution, stored).Any();
            var candidates = isStalled
                ? execution.Open.Values.Where(open => open.CanCatchUp && execution.Recorded.Find(open.Name) is null).ToArray()
                : [];
            if (candidates.FirstOrDefault(open => stored.GetValueOrDefault(open.Name) is not { LateAfter: null }) is { } added)
            {
                return added;
            }

            if (!execution.TryDeliverRecorded())
            {
                return candidates.FirstOrDefault(); // it is already open, and was moved before something that is recorded
            }
        }
    }

    /// <summary>
    /// Returns the stored open operations that the method no longer asks for.
    /// An operation that was being caught up and is not in progress has had no recorded effect, so the code may drop it again.
    /// </summary>
    private IEnumerable<string> FindMissing(Execution execution, Dictionary<string, OpenOperation> stored) => stored.Values
        .Where(open => !execution.Open.ContainsKey(open.Name) && !execution.WasSkipped(open.Name))
        .Where(open => !definition.IsRetired(open.Name) && open is not { LateAfter: not null, IsIdle: true })
        .Select(open => open.Name);

    private void Check(Execution execution, Instance instance, Dictionary<string, OpenOperation> stored, List<string> skipped)
    {
        execution.Scheduler.Run(() =>
        {
            foreach (var operation in execution.Open.Values)
            {
                if (stored.TryGetValue(operation.Name, out var open))
                {
                    execution.TryMatch(operation, open.Kind, open.Target);
                }
            }
        });

        string[] added = [.. skipped.Concat(execution.LateMessages).Concat(execution.Open.Keys).Where(name => !stored.ContainsKey(name))];
        string[] missing =
        [
            .. definition.Safeguards.IsOn(Safeguard.ReplayCoversHistory) ? execution.Recorded.Required : [],
            .. definition.Safeguards.IsOn(Safeguard.OpenOperationsMatch) ? FindMissing(execution, stored) : [],
        ];
        var isSameBuild = instance.Build == definition.Build && definition.Safeguards.IsOn(Safeguard.SameBuildReplaysExactly);
        if (missing.Length > 0 || (isSameBuild && added.Length > 0))
        {
            // A bug that ends the method early is the cause of the difference, and says more than the difference does.
            throw MethodEnd.FindFault(execution) ?? CreateMismatch(added, missing, isSameBuild);
        }

        // After a rollback, an operation that the instance has not recorded is not new: the newer code has replaced it, or has left it out.
        var unknown = execution.Recorded.Unused.Concat(stored.Keys.Where(definition.IsRetired).Except(execution.Open.Keys).Except(skipped));
        if (skipped.Concat(execution.LateMessages).FirstOrDefault() is { } late && definition.Safeguards.IsOn(Safeguard.ReplayCoversHistory)
            && unknown.FirstOrDefault(name => !definition.IsRetiredInCode(name) && !OperationNames.IsOwnMark(name)) is { } newer)
        {
            throw new WorkflowFaultException(
                "code-mismatch",
                $"The code would catch up '{late}', but it does not know '{newer}', which newer code may have recorded instead. Deploy "
                + $"the newer code again. If this is the newer code, add [Retired(\"{OperationNames.GetOwnName(newer)}\")] to the class.");
        }
    }
}

/// <summary>An execution after its replay.</summary>
/// <param name="Execution">The execution. If there is something to catch up, it has stopped at the first such operation.</param>
/// <param name="Late">The names of the steps and calls that must be caught up, in their order.</param>
internal readonly record struct ReplayResult(Execution Execution, IReadOnlyList<string> Late);
