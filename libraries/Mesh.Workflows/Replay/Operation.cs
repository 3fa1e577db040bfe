using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>An operation that the method has asked for in this execution, and is waiting for.</summary>
internal sealed class Operation(string name, WorkflowOperationKind kind, CancellationToken token) : InspectedOperation(token)
{
    public string Name => name;

    public WorkflowOperationKind Kind => kind;

    /// <summary>Whether a step or a call can be caught up, because the method does not need its result.</summary>
    public bool CanCatchUp { get; init; }

    /// <summary>The length of a wait.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The end of a wait.</summary>
    public DateTimeOffset? Until { get; init; }

    public StepBody? Step { get; init; }

    /// <summary>The receiver and the call, of a call or of the start of a child.</summary>
    public (DurableKey To, RecordedCall Call)? Message { get; init; }

    /// <summary>The branch of a race that has asked; null outside a race.</summary>
    public Contender? Contender { get; } = Contender.Current;

    /// <summary>The <see cref="SignalWatch.Cause"/> at which the method asked.</summary>
    public SignalCause? Cause { get; set; }

    /// <summary>The number of the latest recorded entry that the method had seen when it asked.</summary>
    public long After { get; set; }

    /// <summary>The <see cref="OpenRequest.Id"/> of the request that a receive has got.</summary>
    public string? Request { get; set; }

    /// <summary>The <see cref="Execution.Now"/> at which the method asked.</summary>
    public DateTimeOffset AskedAt { get; set; }

    /// <summary>Ends a wait when its token is cancelled.</summary>
    public CancellationTokenRegistration Withdrawal { get; set; }

    /// <summary>Completes <see cref="InspectedOperation.Task"/>.</summary>
    public Action<HistoryEntry> Complete { get; set; } = static _ => { };

    /// <summary>Cancels a wait that is still open.</summary>
    public Action Withdraw { get; set; } = static () => { };

    public bool IsWait => kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive;

    /// <summary>Whether the operation has effects, so that it cannot simply be dropped.</summary>
    public bool IsWork => kind is WorkflowOperationKind.Step or WorkflowOperationKind.Call or WorkflowOperationKind.Child;
}

/// <summary>The code of a step, which returns the result as JSON.</summary>
internal sealed record StepBody(Func<StepContext, Task<RawJson?>> RunAsync, StepOptions Options);
