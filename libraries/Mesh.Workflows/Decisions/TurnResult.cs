using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>What one event of an instance leads to. All of it shares one commit.</summary>
internal sealed record TurnResult(Instance Instance)
{
    /// <summary>The execution that matches the instance; null if there is none.</summary>
    public Execution? Execution { get; init; }

    public HistoryChanges History { get; init; } = HistoryChanges.None;

    public IReadOnlyList<TurnMessage> Messages { get; init; } = [];

    /// <summary>The method's answers to requests.</summary>
    public IReadOnlyList<RequestAnswer> Answers { get; init; } = [];

    /// <summary>The attempts to begin after the commit.</summary>
    public IReadOnlyList<StepAttempt> Attempts { get; init; } = [];

    /// <summary>Whether events are left for another turn.</summary>
    public bool HasMore { get; init; }

    /// <summary>Why the method cannot run at present; null if it can.</summary>
    public WorkflowFaultException? Fault { get; init; }

    /// <summary>The steps whose leases have expired.</summary>
    public IReadOnlyList<string> Lost { get; init; } = [];

    /// <summary>A limit whose queue a step has left because its code has changed; null if no step has.</summary>
    public string? LeftLimit { get; init; }

    /// <summary>The operations that have begun to catch up.</summary>
    public IReadOnlyList<string> Late { get; init; } = [];

    /// <summary>The steps, calls and children that do not run, because the method has thrown.</summary>
    public IReadOnlyList<string> Dropped { get; init; } = [];

    /// <summary>The failures that no code had awaited when their round or the method ended.</summary>
    public IReadOnlyList<HistoryEntry> Unobserved { get; init; } = [];

    /// <summary>The signals that this turn has added to <see cref="Instance.Unhandled"/>.</summary>
    public IReadOnlyList<NotedSignal> Unhandled { get; init; } = [];

    /// <inheritdoc cref="Execution.CompletedLosers"/>
    public IReadOnlyList<string> CompletedLosers { get; init; } = [];

    /// <inheritdoc cref="Execution.MissedResults"/>
    public IReadOnlyList<string> MissedResults { get; init; } = [];

    /// <inheritdoc cref="Execution.RefusedWaits"/>
    public IReadOnlyList<string> RefusedWaits { get; init; } = [];

    /// <inheritdoc cref="Execution.Inspections"/>
    public int Inspections { get; init; }

    /// <summary>The exceptions that may have ended a branch of the method.</summary>
    public IReadOnlyList<Exception> Thrown { get; init; } = [];

    /// <summary>Returns the result for an instance that has ended without a turn, so that its method will read no further signal.</summary>
    public static TurnResult CreateForEnded(Instance instance)
    {
        NotedSignal[] unread = [.. (instance.Unread ?? []).Except(instance.Unhandled ?? [])];
        return new(instance with { Unhandled = NotedSignal.Append(instance.Unhandled, unread), Unread = null }) { Unhandled = unread };
    }
}

/// <summary>What a turn needs to know of its node.</summary>
/// <param name="Now">The node's time, in whole milliseconds.</param>
/// <param name="TryReserve">See <see cref="WorkerPool.TryReserve"/>.</param>
/// <param name="IsDraining">Whether the node is stopping, so that the key soon has another owner.</param>
/// <param name="HasAttempt">See <see cref="StepRunner.Has"/>.</param>
/// <param name="CreateId">Returns a random ID.</param>
/// <param name="ValidateReceiver">Returns why a service cannot receive messages, or null.</param>
internal readonly record struct TurnFacts(
    DateTimeOffset Now,
    Func<OpenOperation, Worker?> TryReserve,
    bool IsDraining,
    Func<string, string, bool> HasAttempt,
    Func<string> CreateId,
    Func<string, string?> ValidateReceiver)
{
    /// <inheritdoc cref="EngineHost.MustPoll"/>
    public bool MustPoll { get; init; }

    /// <inheritdoc cref="WorkerPool.IsPaced"/>
    public Func<OpenOperation, bool> IsPaced { get; init; } = static _ => false;

    /// <summary>The pauses that the node knew when the request began.</summary>
    public PauseTable Pauses { get; init; } = PauseTable.Empty;

    /// <inheritdoc cref="InstanceEvents.FindSendTime"/>
    public DateTimeOffset? SentAt { get; init; }

    /// <summary>Returns an increasing number, which orders the steps that ask a limit within one millisecond.</summary>
    public Func<uint> NextNumber { get; init; } = static () => 0;
}
