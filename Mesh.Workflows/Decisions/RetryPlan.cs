namespace Mesh.Workflows;

/// <summary>How a failed instance continues: without the entries of its failed operations, which are open again. It does no I/O.</summary>
/// <remarks>
/// A trial replay without those entries decides whether that is sound. Whatever the method has recorded because of the failure, such as
/// a compensation in a catch or finally block, is not asked for in that replay.
/// </remarks>
/// <param name="Instance">The instance, which is running again.</param>
/// <param name="Removed">The numbers of the entries to remove.</param>
internal sealed record RetryPlan(Instance Instance, IReadOnlyList<long> Removed)
{
    /// <summary>Replays an instance from some rows. The caller owns the execution.</summary>
    public delegate ReplayResult Replay(Instance instance, IReadOnlyList<HistoryRow> rows);

    /// <summary>Returns the plan, or else why the instance cannot be retried.</summary>
    public static (RetryPlan? Plan, string? Why) Create(
        Instance instance, IReadOnlyList<HistoryRow> rows, Replay replay, WorkflowDefinition definition, DateTimeOffset now)
    {
        if (instance.CancelledAt is not null)
        {
            return (null, "it was cancelled");
        }

        if (FindCause(instance, rows) is not { } cause)
        {
            return (null, "the method itself has failed it, and not a step, a call or a child");
        }

        if (Try([cause], out var askedAfter) is not { } single)
        {
            return definition.Applies(WorkflowRule.RetriesRespectCompensation)
                ? (null, $"it has acted on the failure of '{cause.Entry.Name}', for example by compensating, or its code has changed")
                : (new(Reopen(instance, [cause], now), [cause.Number]), null);
        }

        // An outage fails parallel steps together, but the method throws only one of their exceptions.
        HistoryRow[] parallel = [.. rows.Where(row => row.Number > askedAfter && CanRunAgain(row.Entry))];
        return ((parallel.Length > 1 ? Try(parallel, out _) : null) ?? single, null);

        RetryPlan? Try(HistoryRow[] failed, out long askedAfter)
        {
            askedAfter = long.MaxValue;

            // The method may have cancelled its other work because of the failure. A replay would cancel that work again.
            var firstFailure = failed[0].Number;
            failed = [.. failed, .. rows.Where(row => row.Number > firstFailure && row.Entry.IsCancelled)];
            var reopened = Reopen(instance, failed, now);
            ReplayResult trial;
            try
            {
                trial = replay(reopened, [.. rows.Except(failed)]);
            }
            catch (WorkflowFaultException)
            {
                return null;
            }

            // A replay passes over a step without a result if that lets it reach a recorded operation, such as one in a finally block.
            using var execution = trial.Execution;
            if (failed.Any(row => trial.Late.Contains(row.Entry.Name)))
            {
                return null;
            }

            askedAfter = execution.Open.GetValueOrDefault(cause.Entry.Name)?.After ?? long.MaxValue;

            // The steps that the failure has cut short may have run before.
            var dropped = execution.Open.Values
                .Where(open => trial.Late.Count == 0 && open.Step is not null && !failed.Any(row => row.Entry.Name == open.Name))
                .Select(open => new OpenOperation(open.Name, open.Kind, now) { Runs = 1 });
            return new(reopened with { Open = reopened.Open.AddRange(dropped) }, [.. failed.Select(row => row.Number)]);
        }
    }

    /// <summary>A call whose result was too large has taken effect.</summary>
    private static bool CanRunAgain(HistoryEntry entry) => entry is { IsCancelled: false, Error.Code: not "result-too-large" };

    /// <summary>The method may have wrapped the error. The failure is then the last thing that happened.</summary>
    private static HistoryRow? FindCause(Instance instance, IReadOnlyList<HistoryRow> rows) => rows
        .Where(row => CanRunAgain(row.Entry))
        .OrderBy(row => IsThrown(row.Entry.Error!, instance.Error!))
        .Where(row => IsThrown(row.Entry.Error!, instance.Error!) || row.Number == rows[^1].Number)
        .Cast<HistoryRow?>()
        .LastOrDefault();

    private static bool IsThrown(StoredError error, StoredError thrown) => error.Code == thrown.Code && error.Message == thrown.Message;

    /// <summary>No build replays exactly, because the failure has also dropped the waits of other branches.</summary>
    private static Instance Reopen(Instance instance, HistoryRow[] failed, DateTimeOffset now) => instance with
    {
        Phase = WorkflowPhase.Running,
        EndedAt = null,
        Error = null,
        Build = "",
        View = null, // a catch block may have set it, and the replay sets the earlier view again
        TimeoutAt = instance.Timeout is { } timeout ? WorkflowLimits.Add(now, timeout) : null,
        Open =
        [
            .. failed.Select(row => new OpenOperation(row.Entry.Name, row.Entry.Kind, now)
            {
                Target = row.Entry.Target,
                Runs = Math.Max(row.Entry.Runs, row.Entry.Failures),
                Checkpoint = row.Entry.Checkpoint,
            }),
        ],
    };
}
