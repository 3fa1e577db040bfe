using Mesh.Storage;

namespace Mesh.Background;

/// <summary>
/// Turns the rows of a key into the changes that admit its new rows. The caller checks the sender of each new row in their order, and
/// reports the result. Pure, and not thread-safe.
/// </summary>
/// <remarks>
/// A key has at most one admitted job, and one admitted message of each name. A row that is held cannot be removed, so the rows that
/// cover it stay new until its attempt has ended. Nobody takes a new row, so attempts with one ID never overlap.
/// </remarks>
/// <param name="rows">The result of <see cref="IJobTables.ListAsync"/>.</param>
/// <param name="now">The current time.</param>
internal sealed class AdmissionPlan(IReadOnlyList<WorkRow> rows, DateTimeOffset now)
{
    /// <summary>How long a successor stays aside while its parent waits for a retry. A later admission renews or ends that lease.</summary>
    private static readonly TimeSpan SuccessorLease = TimeSpan.FromMinutes(1);

    private readonly List<WorkRow> _remaining = [.. rows.Where(row => row.State != WorkState.New)];
    private readonly List<WorkRow> _accepted = []; // those that no later row has removed
    private readonly List<WorkRow> _undecided = [];
    private readonly HashSet<WorkRow> _possiblyCanceled = []; // no job replaces these rows yet, because it would get their due times
    private readonly HashSet<WorkRow> _waiting = [];
    private readonly HashSet<WorkRow> _behindRetry = [];
    private readonly HashSet<WorkRow> _replacements = []; // they have replaced a job that was waiting too
    private readonly Dictionary<WorkRow, DateTimeOffset?> _dueTimes = [];
    private readonly Dictionary<WorkRow, int> _crashes = [];
    private readonly Dictionary<WorkRow, RowUpdate?> _changes = [];
    private readonly List<RemovedRow> _removed = [];
    private readonly List<WorkRow> _released = [];
    private WorkRow? _canceledSuccessor;

    public IReadOnlyList<WorkRow> NewRows { get; } = [.. AdmissionRules.SelectNew(rows)];

    /// <summary>The jobs and the messages that are replaced or canceled.</summary>
    public IReadOnlyList<RemovedRow> Removed => _removed;

    /// <summary>The delayed messages that join their mailbox, in their order.</summary>
    public IReadOnlyList<WorkRow> Released => _released;

    /// <summary>The new jobs and messages that can be taken from now on.</summary>
    public IEnumerable<WorkRow> Admitted => _accepted.Where(row => row.Kind != WorkKind.Cancellation && !_waiting.Contains(row));

    /// <summary>The rows that stay new.</summary>
    public IEnumerable<WorkRow> Waiting => _undecided.Concat(_accepted.Where(_waiting.Contains));

    /// <summary>Whether the key may have further new rows, which the list lacks.</summary>
    public bool IsPartial => NewRows.Count >= RowListing.MaxNew;

    /// <summary>The job that is running, unless another row already waits for the end of its attempt; otherwise null.</summary>
    public WorkRow? UncontestedJob => _remaining.Find(row => row is { Kind: WorkKind.Job, State: WorkState.Running }) is { } job
        && !Waiting.Any(row => AdmissionRules.Covers(row, job)) ? job : null;

    /// <summary>Whether an attempt of the key's job may be running. Its end decides the record of the ID.</summary>
    public bool HasHeldJob => _remaining.Exists(row => row is { Kind: WorkKind.Job, IsHeld: true });

    /// <summary>Returns whether a row comes from an attempt whose job has ended. A call can outlive the attempt that has made it.</summary>
    public bool IsOrphan(WorkRow row) =>
        AdmissionRules.IsForJob(row) && row.Links?.Parent is not null && !rows.Any(other => AdmissionRules.HasSent(other, row));

    /// <summary>Returns the rows that a new row would remove. Its sender must be allowed to send each of them.</summary>
    public IReadOnlyList<WorkRow> FindCovered(WorkRow change) => _remaining.FindAll(row => AdmissionRules.Covers(change, row));

    /// <summary>Returns the due time with which a new row is stored.</summary>
    public DateTimeOffset? GetDue(WorkRow row) => _dueTimes.TryGetValue(row, out var due) ? due : row.Due;

    /// <summary>Applies a new row whose sender has passed the checks.</summary>
    public void Accept(WorkRow change)
    {
        if (TryRemoveSuccessor(change))
        {
            return;
        }

        if (_undecided.Exists(earlier => AdmissionRules.CoversSuccessor(earlier, change)))
        {
            _possiblyCanceled.Add(change);
            Defer(change);
            return;
        }

        var covered = FindCovered(change);
        if (covered.FirstOrDefault(row => AdmissionRules.GivesWay(change, row)) is { } kept)
        {
            if (_undecided.Exists(row => row == kept || AdmissionRules.Covers(row, kept)))
            {
                Defer(change);
                return;
            }

            if (kept.State == WorkState.New && change.Kind == WorkKind.Job)
            {
                Inherit(kept, from: change);
            }

            Drop(change);
            return;
        }

        foreach (var row in covered)
        {
            if (!row.IsHeld && AdmissionRules.IsParent(row, change))
            {
                _waiting.Add(change);
                _behindRetry.Add(change);
                continue;
            }

            if (row.IsHeld || (change.Kind == WorkKind.Job && _possiblyCanceled.Contains(row)))
            {
                _waiting.Add(change);
                continue;
            }

            if (change.Kind == WorkKind.Job && row.State != WorkState.Failed)
            {
                Inherit(change, from: row);
            }

            if (change.Kind == WorkKind.Job && row.State == WorkState.New)
            {
                _replacements.Add(change);
            }

            Remove(row, change);
        }

        foreach (var earlier in _accepted.Concat(_undecided).Where(earlier => AdmissionRules.Repeats(change, earlier)).ToArray())
        {
            Remove(earlier, change);
        }

        // An undecided row would later take this row for an earlier one. Rows beyond a partial list may be successors.
        if (_undecided.Exists(earlier => AdmissionRules.Covers(earlier, change))
            || (IsPartial && change.Method == CancellationMethods.Job && change.Kind == WorkKind.Cancellation)
            || _accepted.Exists(earlier => _waiting.Contains(earlier) && AdmissionRules.Covers(earlier, change)))
        {
            _waiting.Add(change);
        }

        _accepted.Add(change);
        _remaining.Add(change);
    }

    /// <summary>Deletes a new row that has no effect.</summary>
    public void Drop(WorkRow duplicate) => _changes[duplicate] = null;

    /// <summary>Parks a new row whose sender has no access. The row has no effect.</summary>
    public void Refuse(WorkRow row, byte[] error) => _changes[row] = MessageTries.Forbidden.ToUpdate(WorkState.Failed, due: null) with { Error = error };

    /// <summary>Leaves a row new, because its sender cannot be checked now. An error counts as a failure of that check.</summary>
    public void Defer(WorkRow row, byte[]? error = null)
    {
        if (TryRemoveSuccessor(row))
        {
            return;
        }

        if (row.Kind == WorkKind.Cancellation)
        {
            _possiblyCanceled.UnionWith(FindCovered(row));
        }

        _undecided.Add(row);
        _remaining.Add(row);
        if (error is not null)
        {
            _changes[row] = new RowUpdate(WorkState.New, row.Failures + 1, Crashes: 0, row.Due) { Error = error };
        }
    }

    /// <summary>Lets the due delayed messages join their mailbox. Call it after all new rows have been reported.</summary>
    /// <param name="heldUntil">Postpones those messages instead; null to release them.</param>
    public void ReleaseDue(DateTimeOffset? heldUntil)
    {
        // The order needs all due messages, so a message that is still new leaves the release to the next admission.
        if (IsPartial || Admitted.Any(row => row.Kind == WorkKind.Message && row.Due <= now))
        {
            return;
        }

        var due = _remaining.Where(row => row.IsScheduledMessage && row.Due <= now);
        foreach (var row in due.OrderBy(row => row.FindQueueTime(now)).ThenBy(row => row.Seq))
        {
            if ((heldUntil ?? FindHold(row)) is { } until)
            {
                _changes[row] = row.Tries.ToUpdate(WorkState.Scheduled, until);
                continue;
            }

            var envelope = row.WriteLinks(links => links with { SentAs = row.SentAs });
            _changes[row] = row.Tries.ToUpdate(WorkState.Queued, row.Due) with { Envelope = envelope };
            _released.Add(row);
        }
    }

    /// <summary>Returns until when a row must not begin, because a row that may cover it is undecided; null if it may begin.</summary>
    public DateTimeOffset? FindHold(WorkRow row) => _undecided.Find(change => AdmissionRules.Covers(change, row)) is { } undecided
        ? now + AdmissionRules.GetPause(undecided.Failures + 1)
        : null;

    /// <summary>Returns all changes, with the released messages last.</summary>
    public IReadOnlyList<AdmissionChange> GetChanges()
    {
        var changes = new Dictionary<WorkRow, RowUpdate?>(_changes);
        foreach (var row in _accepted)
        {
            var due = GetDue(row);
            if (!_waiting.Contains(row))
            {
                var state = row.Kind == WorkKind.Message || due > now ? WorkState.Scheduled : WorkState.Queued;
                changes[row] = row.Kind == WorkKind.Cancellation ? null : new RowUpdate(state, Failures: 0, _crashes.GetValueOrDefault(row), due);
            }
            else if (FindWaitingUpdate(row, due) is { } update)
            {
                changes[row] = update;
            }
        }

        return
        [
            .. changes.ExceptBy(_released, change => change.Key).Select(change => new AdmissionChange(change.Key.Name, change.Key.State, change.Value)),
            .. _released.Select(row => new AdmissionChange(row.Name, row.State, changes[row]) { MovesToEnd = true }),
        ];
    }

    /// <summary>Returns what a row that stays new must store; null if nothing has changed.</summary>
    private RowUpdate? FindWaitingUpdate(WorkRow row, DateTimeOffset? due)
    {
        var lease = row.LeaseUntil ?? (_behindRetry.Contains(row) ? RowUpdate.ToMilliseconds(now + SuccessorLease) : null);
        var envelope = _replacements.Contains(row) && row.Links is not { HasReplaced: true }
            ? row.WriteLinks(static links => links with { HasReplaced = true })
            : null;
        return due == row.Due && lease == row.LeaseUntil && envelope is null
            ? null
            : new(WorkState.New, row.Failures, Crashes: 0, due) { LeaseUntil = lease, Envelope = envelope };
    }

    /// <summary>A job runs no later than the job that gives way to it was due. After a crash, it is a suspect like that job.</summary>
    private void Inherit(WorkRow job, WorkRow from)
    {
        // Without the time of a queued job, an ID that is enqueued again and again would never reach the front of a backlog.
        var due = GetDue(from) ?? (from.State == WorkState.Queued ? from.FindSendTime(now) : null);
        if ((due ?? now) < (GetDue(job) ?? now))
        {
            _dueTimes[job] = due;
        }

        var crashes = Math.Max(_crashes.GetValueOrDefault(from, from.Columns.Crashes), _crashes.GetValueOrDefault(job));
        _crashes[job] = Math.Min(crashes, MailRules.CrashLimit - 1);
    }

    /// <summary>Removes a row that a canceled attempt has sent. The cancellation may be gone before the row's sender can be checked.</summary>
    private bool TryRemoveSuccessor(WorkRow row)
    {
        if (_accepted.Find(earlier => AdmissionRules.CoversSuccessor(earlier, row)) is not { } cancellation)
        {
            return false;
        }

        Remove(row, cancellation);
        return true;
    }

    private void Remove(WorkRow row, WorkRow cause)
    {
        _remaining.Remove(row);
        _accepted.Remove(row);
        _undecided.Remove(row);

        // The last canceled successor stays new until the attempt has ended, so that the last record of the ID shows the cancellation.
        if (row is { Kind: WorkKind.Job, State: WorkState.New } && AdmissionRules.CoversSuccessor(cause, row) && HasHeldJob)
        {
            if (_canceledSuccessor is not null)
            {
                _changes[_canceledSuccessor] = null;
            }

            _canceledSuccessor = row;
            return;
        }

        _changes[row] = null;
        if (row.Kind != WorkKind.Cancellation)
        {
            _removed.Add(new(row, IsCanceled: cause.Kind == WorkKind.Cancellation));
        }
    }
}

/// <summary>A job or a message that an admission deletes, because it was canceled or replaced.</summary>
internal readonly record struct RemovedRow(WorkRow Row, bool IsCanceled);
