namespace Mesh.Workflows;

/// <summary>
/// Chooses the event that a method sees next: the earliest of all outcomes, signals, timeouts and the cancellation. Pure.
/// </summary>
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
        (DateTimeOffset At, int Rank, int Arrival, OpenOperation? Operation)? first = null;
        foreach (var operation in open)
        {
            if (operation.Outcome is { } outcome)
            {
                Consider(outcome.At, rank: 0, operation);
            }
            else if (operation.Kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive)
            {
                if (FindSignal(operation) is var arrival and >= 0)
                {
                    Consider(
                        definition.Applies(WorkflowRule.EventOrder) ? instance.Signals[arrival].At : default, rank: 1, operation, arrival);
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

        if (first is not { } next)
        {
            return null;
        }

        var received = next.Arrival < 0 ? null : instance.Signals[next.Arrival];
        return new(CreateEntry(next.Operation, received, next.At), received);

        int FindSignal(OpenOperation receive) => receive.Target is not null && execution.Open.TryGetValue(receive.Name, out var asked)
            ? instance.Signals.FindIndex(signal => definition.IsSignal(signal.Method, asked.Target))
            : -1;

        // Signals of one millisecond keep the order of their arrival. Of several receives for one signal, the oldest comes first and wins.
        void Consider(DateTimeOffset at, int rank, OpenOperation? operation, int arrival = -1)
        {
            if (first is not { } best || (at, rank, arrival).CompareTo((best.At, best.Rank, best.Arrival)) < 0)
            {
                first = (at, rank, arrival, operation);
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
            IsCancelled = operation is { Kind: WorkflowOperationKind.Child, IsCancelling: true }
                && outcome.Error?.Code == StoredError.CancelledCode,
        },
        { Kind: WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive } =>
            operation.ToEntry(new(at > operation.StartedAt ? at : operation.StartedAt, signal?.Value)) with { Request = signal?.Request },
        _ => operation.ToEntry(new(at, Error: new("cancelled", "The operation was cancelled."))) with { IsCancelled = true },
    };
}
