namespace Mesh.Workflows;

/// <summary>Chooses the event that a method sees next: the earliest of all outcomes, signals, timeouts and the cancellation. Pure.</summary>
/// <param name="Entry">The entry for the history.</param>
/// <param name="Signal">The signal that the event consumes; null for none.</param>
internal readonly record struct NextEvent(HistoryEntry Entry, WaitingSignal? Signal = null)
{
    /// <summary>Returns null if the method has to wait.</summary>
    /// <param name="instance">The instance. Its open operations are not used.</param>
    /// <param name="open">The open operations.</param>
    /// <param name="execution">The execution.</param>
    /// <param name="now">The time, which is not before any event of the instance.</param>
    public static NextEvent? Find(Instance instance, IEnumerable<OpenOperation> open, Execution execution, DateTimeOffset now)
    {
        var definition = execution.Definition;
        (DateTimeOffset At, int Rank, OpenOperation? Operation, WaitingSignal? Signal)? first = null;
        foreach (var operation in open)
        {
            if (operation.Outcome is { } outcome)
            {
                Consider(outcome.At, rank: 0, operation);
            }
            else if (operation.Kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive)
            {
                if (operation.Target is not null && instance.Signals.Find(signal => definition.IsSignal(signal.Method, GetSignal(operation))) is { } signal)
                {
                    Consider(definition.Applies(WorkflowRule.EventOrder) ? signal.At : default, rank: 1, operation, signal);
                }

                if (operation.Due is { } due && due <= now)
                {
                    Consider(due, rank: 2, operation);
                }
            }
            else if (IsCancelledWork(operation, execution))
            {
                Consider(now, rank: 4, operation);
            }
        }

        if (instance is { CancelledAt: { } cancelledAt, IsCancelRecorded: false })
        {
            Consider(cancelledAt, rank: 3, operation: null);
        }

        return first is var (at, _, chosen, received) ? new(CreateEntry(chosen, received, at), received) : null;

        string? GetSignal(OpenOperation receive) => execution.Open.GetValueOrDefault(receive.Name)?.Target;

        void Consider(DateTimeOffset at, int rank, OpenOperation? operation, WaitingSignal? signal = null)
        {
            if (first is not { } best || (at, rank).CompareTo((best.At, best.Rank)) < 0)
            {
                first = (at, rank, operation, signal);
            }
        }
    }

    /// <summary>Work in progress is awaited even if its token is cancelled, so that compensation knows what has happened.</summary>
    private static bool IsCancelledWork(OpenOperation operation, Execution execution) =>
        execution.Open.GetValueOrDefault(operation.Name) is { Token.IsCancellationRequested: true }
        && (operation.IsIdle || !execution.Definition.Applies(WorkflowRule.CancellationAwaitsSteps));

    private static HistoryEntry CreateEntry(OpenOperation? operation, WaitingSignal? signal, DateTimeOffset at) => operation switch
    {
        null => new("cancel", WorkflowOperationKind.Cancel, at),
        { Outcome: { } outcome } => operation.ToEntry(outcome) with
        {
            IsCancelled = operation is { Kind: WorkflowOperationKind.Child, IsCancelling: true } && outcome.Error?.Code == StoredError.CancelledCode,
        },
        { Kind: WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive } =>
            operation.ToEntry(new(at > operation.StartedAt ? at : operation.StartedAt, signal?.Value)),
        _ => operation.ToEntry(new(at, Error: new("cancelled", "The operation was cancelled."))) with { IsCancelled = true },
    };
}
