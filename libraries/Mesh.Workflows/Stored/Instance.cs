using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>What is stored of an instance besides its history: the open operations, and the events that the method has not seen.</summary>
/// <remarks>A stored format. Every commit writes all of it, so nothing in it may grow with the age of the instance.</remarks>
internal sealed record Instance
{
    /// <summary>The format without an envelope. A node postpones every call to an instance of a format that it does not know.</summary>
    public const int FirstFormat = 1;

    /// <summary>The format of a run that has used a view, a request, a restart, a timeout, a checkpoint or a limit.</summary>
    public const int ExtendedFormat = 2;

    /// <summary>The format of the envelope while an instance has <see cref="Waiters"/>.</summary>
    public const int AwaitedFormat = 3;

    public static Instance None { get; } = new();

    public int Format { get; init; } = FirstFormat;

    /// <summary>Random, so that the steps of a key that is started again have new IDs.</summary>
    public string Id { get; init; } = "";

    public WorkflowPhase Phase { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Recognizes a repeated start. The input itself is the first entry of the history.</summary>
    public string? InputHash { get; init; }

    /// <summary>The build that arrives at <see cref="Open"/> when it replays the history. Null if the method has never run.</summary>
    public string? Build { get; init; }

    /// <summary>The time of the latest event. It never decreases, even if a node's clock does.</summary>
    public DateTimeOffset LastEventAt { get; init; }

    /// <summary>The highest number that an entry of the history has had.</summary>
    public long LastNumber { get; init; }

    public RawJson? Result { get; init; }

    /// <summary>Why the instance is blocked, or why it has ended without a result.</summary>
    public StoredError? Error { get; init; }

    /// <summary>
    /// The latest failures of steps with different summaries; null for none. Only this list has their stack traces, so that those count
    /// against no limit of the history or of the open operations.
    /// </summary>
    public ImmutableList<StoredFailure>? Failures { get; init; }

    public DateTimeOffset? BlockedAt { get; init; }

    /// <summary>The build that must not run the method again until an operator resumes the instance.</summary>
    public string? BlockedIn { get; init; }

    public DateTimeOffset? CancelledAt { get; init; }

    /// <summary>Whether the history has the cancellation.</summary>
    public bool IsCancelRecorded { get; init; }

    /// <summary>Whether the history has reached half of a limit.</summary>
    public bool IsLarge { get; init; }

    public ImmutableList<OpenOperation> Open { get; init; } = [];

    /// <summary>The signals that the method has not received, oldest first.</summary>
    public ImmutableList<WaitingSignal> Signals { get; init; } = [];

    /// <summary>The latest signals that the method may not have handled; null for none.</summary>
    public ImmutableList<NotedSignal>? Unhandled { get; init; }

    /// <summary>The signals that become <see cref="Unhandled"/> if the run ends without a turn.</summary>
    public ImmutableList<NotedSignal>? Unread { get; init; }

    /// <summary>How the waiting signals would start the next run; null if no signal would.</summary>
    public ImmutableList<RunStart>? Starts { get; init; }

    /// <summary>The workflows that await the result.</summary>
    public ImmutableList<ReplyAddress> Parents { get; init; } = [];

    /// <summary>The operations that wait until this run ends, or the next run if there is none. Null for no operations.</summary>
    public ImmutableList<EndWaiter>? Waiters { get; init; }

    /// <summary>The first operation of a parent that has waited for this instance.</summary>
    public ChildWatch? StartedFor { get; init; }

    /// <summary>The number of earlier runs under this key, since it was last deleted.</summary>
    public long Restarts { get; init; }

    /// <summary>The sent starts that must not run; null for none. The record outlives runs.</summary>
    public StoppedStarts? Stopped { get; init; }

    /// <summary>Whether the run only shows that waiting starts were stopped. Any start replaces it. Only 1.6 to 1.9 set it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPlaceholder { get; init; }

    /// <summary>The latest failure of an earlier run; null if there is none.</summary>
    public ReplacedFailure? ReplacedFailure { get; init; }

    /// <summary>The time that the run has, after its start and after each retry.</summary>
    public TimeSpan? Timeout { get; init; }

    public DateTimeOffset? TimeoutAt { get; init; }

    /// <summary>What a retry continues with after a timeout. Releases up to 1.5 do not store the list.</summary>
    public ImmutableList<OpenOperation>? OpenAtTimeout { get; init; }

    /// <summary>Whether a retry could continue the run. Null until the reminder after its failure has planned one.</summary>
    public bool? IsRetryable { get; init; }

    /// <summary>The requests that have no answer, whether or not the method has received them; null if there never was one.</summary>
    public ImmutableList<OpenRequest>? Requests { get; init; }

    /// <summary>When the answers that had expired were last removed.</summary>
    public DateTimeOffset? AnswersPrunedAt { get; init; }

    /// <summary>Stored beside the instance, where queries see it.</summary>
    [JsonIgnore]
    public RawJson? View { get; init; }

    /// <summary>Whether the instance has anything that the <see cref="FirstFormat"/> lacks.</summary>
    public bool NeedsExtendedFormat => View is not null || Restarts > 0 || Timeout is not null || Requests is not null
        || Open.Exists(static open => open.Slot is not null || open.Checkpoint is not null);

    public bool IsActive => Phase.IsActive();

    public bool HasTimedOut => Phase == WorkflowPhase.Terminated && Error?.Code == StoredError.TimedOutCode;

    /// <summary>Whether the run has failed or timed out. Unlike a cancellation or a termination, nobody has asked for that end.</summary>
    public bool HasFailed => Phase == WorkflowPhase.Failed || HasTimedOut;

    /// <summary>
    /// Whether the run has ended because a step or a call has used its attempts, or because its time has passed, here or in a child, and
    /// a retry is not known to be impossible. A refusal is a result that the application has chosen.
    /// </summary>
    public bool MayNeedRetry =>
        HasFailed && IsRetryable != false && Error?.Code is StoredError.StepFailedCode or "message-failed" or StoredError.TimedOutCode;

    /// <summary>Whether the instance stays, and raises an alarm. The failure of a child is its parent's to handle or to report.</summary>
    public bool IsKept => MayNeedRetry && IsRetryable == true && StartedFor?.Parent is null;

    /// <summary>Whether this instance, as a parent, can still use the result of a child that is retried.</summary>
    public bool MayAwait(ChildWatch child) => Id == child.ParentId && (IsActive || MayNeedRetry)
        && !Open.Exists(open => OperationNames.AreOfDifferentRounds(open.Name, child.Operation!));

    /// <summary>Returns the instance in a final phase. Signals that were never received stay visible.</summary>
    public Instance End(WorkflowPhase phase, DateTimeOffset now, RawJson? result, StoredError? error) => this with
    {
        Phase = phase,
        EndedAt = now,
        Result = result,
        Error = error,
        Failures = phase == WorkflowPhase.Completed ? null : Failures,
        BlockedAt = null,
        BlockedIn = null,
        Open = [],
    };

    public Instance Replace(OpenOperation before, OpenOperation after) => this with { Open = Open.Replace(before, after) };

    public Instance Block(StoredError reason, DateTimeOffset now, string? blockedIn = null) =>
        this with { Phase = WorkflowPhase.Blocked, Error = reason, BlockedAt = BlockedAt ?? now, BlockedIn = blockedIn };
}

/// <summary>A signal that waits until the method receives it.</summary>
/// <param name="Method">The name of the contract's method.</param>
/// <param name="Value">The argument.</param>
/// <param name="At">When it arrived.</param>
internal sealed record WaitingSignal(string Method, RawJson? Value, DateTimeOffset At)
{
    /// <summary>The <see cref="OpenRequest.Id"/> if the signal is a request; otherwise null.</summary>
    public string? Request { get; init; }

    /// <summary>The <see cref="RunStart.Id"/> if the signal can start the next run; otherwise null.</summary>
    public int? Start { get; init; }
}
