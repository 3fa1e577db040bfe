using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Workflows;

/// <summary>The status of a workflow instance.</summary>
/// <typeparam name="TResult">The result of the workflow.</typeparam>
public sealed record WorkflowStatus<TResult>
{
    /// <summary>The phase.</summary>
    public WorkflowPhase Phase { get; init; }

    /// <summary>When the instance was started; null if it does not exist.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the instance ended; null if it has not ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The result of a completed instance; otherwise the default value.</summary>
    public TResult? Result { get; init; }

    /// <summary>Why the instance is blocked, or why it has ended without a result; otherwise null.</summary>
    public WorkflowError? Error { get; init; }

    /// <summary>Whether a caller has cancelled the instance. It may still be compensating.</summary>
    public bool IsCancellationRequested { get; init; }

    /// <summary>The operations that the instance is waiting for.</summary>
    public IReadOnlyList<WorkflowOperation> Open { get; init; } = [];

    /// <summary>The method names of the signals that have arrived, and that the workflow has not received.</summary>
    public IReadOnlyList<string> UnreceivedSignals { get; init; } = [];

    /// <summary>The latest 20 signals that the workflow has received, but may not have read or handled to the end.</summary>
    public IReadOnlyList<UnhandledSignal> UnhandledSignals { get; init; } = [];

    /// <summary>The instance's <see cref="IWorkflowView{TView}">view</see>; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? View { get; init; }

    /// <summary>When the instance is terminated unless it has ended; null if it has no timeout, or has ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? TimeoutAt { get; init; }

    /// <summary>The latest run of this key that has failed or timed out, and that a restart has replaced; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WorkflowFailure? ReplacedFailure { get; init; }
}

/// <summary>A signal that a workflow has received, but may not have read or handled to the end.</summary>
/// <param name="Receive">The name of the receive that has taken the signal.</param>
/// <param name="Method">The signal's method name.</param>
/// <param name="At">When the receive took the signal.</param>
public sealed record UnhandledSignal(string Receive, string Method, DateTimeOffset At);

/// <summary>The failure of an earlier run of a workflow instance. It is kept until the instance is deleted.</summary>
/// <param name="EndedAt">When the run ended.</param>
/// <param name="Error">Why the run failed, without the details of a refusal.</param>
/// <param name="Count">The number of failed runs that restarts have replaced under this key, including this run.</param>
public sealed record WorkflowFailure(DateTimeOffset EndedAt, WorkflowError Error, long Count);

/// <summary>An operation that a workflow instance is waiting for.</summary>
/// <param name="Name">The name that the workflow gave it.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="StartedAt">When the workflow asked for it.</param>
public sealed record WorkflowOperation(string Name, WorkflowOperationKind Kind, DateTimeOffset StartedAt)
{
    /// <summary>The signal's method name, or the <c>service/key</c> of a call, a child or an awaited instance; otherwise null.</summary>
    public string? Target { get; init; }

    /// <summary>Whether a step is running, or a call or a child is in progress.</summary>
    public bool IsRunning { get; init; }

    /// <summary>Whether the operation has ended, and its outcome waits until a blocked instance continues.</summary>
    public bool HasEnded { get; init; }

    /// <summary>
    /// When a wait ends, when a step is tried again or may ask its limit again, or when the lease of a running step expires;
    /// otherwise null.
    /// </summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The number of attempts of a step that have failed.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>The error of the latest failed attempt; null if there is none.</summary>
    public WorkflowError? LastError { get; init; }

    /// <summary>The latest checkpoint of a step; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? Checkpoint { get; init; }

    /// <summary>The limit whose slot the step holds if it is running, and otherwise waits for; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Limit { get; init; }

    /// <summary>Since when the step has waited for a free worker; null if it does not wait for a worker.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? QueuedAt { get; init; }

    /// <summary>Whether the operation belongs to a race that is already decided or canceled, and that waits until the operation ends.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DelaysRace { get; init; }
}

/// <summary>An entry in the history of a workflow instance.</summary>
/// <param name="Number">A number that increases with each event of the instance.</param>
/// <param name="Name">The name of the operation.</param>
/// <param name="Kind">The kind of the operation.</param>
/// <param name="At">When the operation ended.</param>
public sealed record WorkflowEvent(long Number, string Name, WorkflowOperationKind Kind, DateTimeOffset At)
{
    /// <summary>When the workflow asked for the operation; null if the operation took no time.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The signal's method name, or the <c>service/key</c> of a receiver or an awaited instance; otherwise null.</summary>
    public string? Target { get; init; }

    /// <summary>The input, result or signal; null if there is none, for example after a timeout.</summary>
    public JsonElement? Value { get; init; }

    /// <summary>Why the operation failed; null if it succeeded.</summary>
    public WorkflowError? Error { get; init; }

    /// <summary>The number of attempts of a step that have failed.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>Whether the operation was added to the code after the instance had passed its place, and ran later.</summary>
    public bool IsLate { get; init; }

    /// <summary>Whether the signal of this receive is among <see cref="WorkflowStatus{TResult}.UnhandledSignals"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MayBeUnhandled { get; init; }
}

/// <summary>An error of a workflow instance or of one of its operations.</summary>
/// <param name="Code">The code, as in <see cref="MeshException.Code"/>.</param>
/// <param name="Message">A description for people.</param>
public sealed record WorkflowError(string Code, string Message)
{
    /// <summary>The details of a refusal, as in <see cref="MeshException.Details"/>; null if it has none.</summary>
    public JsonElement? Details { get; init; }
}
