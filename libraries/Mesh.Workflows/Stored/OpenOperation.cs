namespace Mesh.Workflows;

/// <summary>An operation that the method has asked for, and whose outcome is not in the history. A stored format.</summary>
internal sealed record OpenOperation(string Name, WorkflowOperationKind Kind, DateTimeOffset StartedAt)
{
    /// <inheritdoc cref="WorkflowOperation.Target"/>
    public string? Target { get; init; }

    /// <inheritdoc cref="WorkflowOperation.DueAt"/>
    public DateTimeOffset? Due { get; init; }

    /// <summary>The random ID of the attempt or call in progress. Only an outcome with this ID counts.</summary>
    public string? Attempt { get; init; }

    /// <summary>When the attempt began. Its lease grows with its age.</summary>
    public DateTimeOffset? AttemptAt { get; init; }

    /// <summary>Since when the step has waited for a worker.</summary>
    public DateTimeOffset? QueuedAt { get; init; }

    /// <summary>Whether the attempt is a suspect that began while no other suspect ran. See <see cref="SuspectSteps"/>.</summary>
    public bool RunsAlone { get; init; }

    public int Failures { get; init; }

    /// <summary>The number of attempts that have begun. Release 1.3 did not store the number.</summary>
    public int Runs { get; init; }

    /// <inheritdoc cref="HistoryEntry.IsVoid"/>
    public bool IsVoid { get; init; }

    /// <summary>The number of consecutive attempts whose lease has expired.</summary>
    public int Lapses { get; init; }

    public StoredError? LastError { get; init; }

    /// <summary>The build that must not try the operation again until an operator resumes the instance.</summary>
    public string? SuspendedIn { get; init; }

    /// <summary>Whether the running step or the child is to be told that its token was cancelled.</summary>
    public bool IsCancelling { get; init; }

    /// <summary>See <see cref="WorkflowOperation.DelaysRace"/>. Each turn sets it again.</summary>
    public bool DelaysRace { get; init; }

    /// <summary>Whether the child has confirmed its start, so that the next answer is its result.</summary>
    public bool IsChildStarted { get; init; }

    /// <summary>The start of a child for which <c>$withdraw</c> was sent.</summary>
    public string? WithdrawnAttempt { get; init; }

    /// <summary>For an operation that is being caught up, the number of the entry after which it belongs.</summary>
    public long? LateAfter { get; init; }

    /// <summary>The outcome, from its arrival until the method has seen it.</summary>
    public OperationOutcome? Outcome { get; init; }

    /// <summary>The latest progress of a step, from any of its attempts.</summary>
    public RawJson? Checkpoint { get; init; }

    /// <summary>The number of that checkpoint within the current attempt, so that a delayed earlier one cannot replace it.</summary>
    public long CheckpointNumber { get; init; }

    /// <summary>
    /// The ticket with which a step waits for a limit, or runs. A commit that adds a ticket asks the limit, and a commit that removes one
    /// releases it.
    /// </summary>
    public SlotTicket? Slot { get; init; }

    /// <summary>Whether neither an attempt is in progress nor an outcome has arrived.</summary>
    public bool IsIdle => Attempt is null && Outcome is null;

    public bool WaitsForLimit => Slot is { IsGranted: false };

    /// <summary>Whether the operation is a sleep that also ends when its target ends. See <see cref="EndWaiter"/>.</summary>
    public bool WaitsForEnd => this is { Kind: WorkflowOperationKind.Sleep, Target: not null };

    /// <summary>Whether the step is in the pause after a failed attempt.</summary>
    public bool WaitsForRetry =>
        this is { Kind: WorkflowOperationKind.Step, IsIdle: true, LastError: not null, Slot: null, QueuedAt: null };

    public OpenOperation WithoutAttempt() =>
        this with { Attempt = null, AttemptAt = null, Due = null, CheckpointNumber = 0, Slot = null, QueuedAt = null, RunsAlone = false };

    public OpenOperation Suspend(string build, StoredError reason) =>
        WithoutAttempt() with { Outcome = null, Lapses = 0, IsChildStarted = false, SuspendedIn = build, LastError = reason };

    /// <summary>Returns the entry of the history for an outcome of this operation.</summary>
    public HistoryEntry ToEntry(OperationOutcome outcome) => new(Name, Kind, outcome.At)
    {
        StartedAt = StartedAt,
        Target = Target,
        Value = outcome.Value,
        Error = outcome.Error,
        Failures = Failures,
        IsVoid = IsVoid,
        LateAfter = LateAfter,
        Runs = outcome.Error is null ? 0 : Runs,
        Checkpoint = outcome.Error is null ? null : Checkpoint,
    };
}

/// <summary>The result or the error of an operation.</summary>
internal sealed record OperationOutcome(DateTimeOffset At, RawJson? Value = null, StoredError? Error = null)
{
    public int Bytes => (Value?.Bytes ?? 0) + (Error?.Bytes ?? 0);
}
