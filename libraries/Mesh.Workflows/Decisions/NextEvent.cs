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
        Candidate? first = null;
        ReceiveHolds? holds = null;
        Stack<(Candidate Signal, ReceiveHold Hold)>? held = null;
        foreach (var (position, operation) in open.Index())
        {
            if (operation.Outcome is { } outcome)
            {
                Consider(new(outcome.At, Rank: 0, operation));
            }
            else if (operation.Kind is WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive)
            {
                ConsiderSignal(operation, position);
                if (operation.Due is { } due && due <= now)
                {
                    Consider(new(due, Rank: 2, operation));
                }
            }
            else if (IsCancelledWork(operation, execution))
            {
                Consider(new(now, Rank: 4, operation));
            }
        }

        if (instance is { CancelledAt: { } cancelledAt, IsCancelRecorded: false })
        {
            Consider(new(cancelledAt, Rank: 3, Operation: null));
        }

        if (first is not { } next)
        {
            return null;
        }

        foreach (var (signal, hold) in held ?? [])
        {
            if (signal.IsBefore(next) && hold.EndsBefore(execution.Open.GetValueOrDefault(next.Operation?.Name ?? "")))
            {
                next = signal;
            }
        }

        var received = next.Arrival < 0 ? null : instance.Signals[next.Arrival];
        return new(CreateEntry(next.Operation, received, next.At), received);

        void Consider(Candidate candidate) => first = candidate.IsBefore(first) ? candidate : first;

        void ConsiderSignal(OpenOperation wait, int position)
        {
            if (wait.Target is null || !execution.Open.TryGetValue(wait.Name, out var receive)
                || instance.Signals.FindIndex(signal => definition.IsSignal(signal.Method, receive.Target)) is not (>= 0 and var arrival))
            {
                return;
            }

            var at = definition.Safeguards.IsOn(Safeguard.EventOrder) ? instance.Signals[arrival].At : default;
            var wasHeld = definition.Settings.InspectsTasks
                && execution.Now > instance.Signals[arrival].At && execution.Now > receive.AskedAt;
            var candidate = new Candidate(at, Rank: 1, wait, arrival, position) { WasHeld = wasHeld };
            if (candidate.IsBefore(first) && FindHold(receive, isFirstSignal: arrival == 0) is { } hold)
            {
                (held ??= new()).Push((candidate, hold));
            }
            else
            {
                Consider(candidate);
            }
        }

        ReceiveHold? FindHold(Operation receive, bool isFirstSignal)
        {
            if (!definition.Settings.InspectsTasks || execution.IsExact(receive))
            {
                return null;
            }

            execution.Inspections++;
            holds ??= new(execution.Result, execution.Open.Values, execution.Runs, execution.Token);
            return holds.Find(receive, isFirstSignal);
        }
    }

    /// <summary>Work in progress is awaited even if its token is cancelled, so that compensation knows what has happened.</summary>
    private static bool IsCancelledWork(OpenOperation operation, Execution execution) =>
        execution.Open.GetValueOrDefault(operation.Name) is { Token.IsCancellationRequested: true }
        && (operation.IsIdle || !execution.Definition.Safeguards.IsOn(Safeguard.CancellationAwaitsSteps));

    private static HistoryEntry CreateEntry(OpenOperation? operation, WaitingSignal? signal, DateTimeOffset at) => operation switch
    {
        null => new("cancel", WorkflowOperationKind.Cancel, at),
        { Outcome: { } outcome } => operation.ToEntry(outcome) with
        {
            IsCancelled = operation is { Kind: WorkflowOperationKind.Child } and ({ IsCancelling: true } or { WithdrawnAttempt: not null })
                && outcome.Error?.Code == StoredError.CancelledCode,
        },
        { Kind: WorkflowOperationKind.Sleep or WorkflowOperationKind.Receive } =>
            operation.ToEntry(new(at > operation.StartedAt ? at : operation.StartedAt, signal?.Value)) with { Request = signal?.Request },
        _ => operation.ToEntry(new(at, Error: new("cancelled", "The operation was cancelled."))) with { IsCancelled = true },
    };

    /// <summary>Signals of one millisecond keep the order of their arrival. Of several receives for one signal, the oldest wins.</summary>
    private readonly record struct Candidate(DateTimeOffset At, int Rank, OpenOperation? Operation, int Arrival = -1, int Position = 0)
    {
        /// <summary>Whether later events have overtaken a signal while its receive was open. Such a signal comes first.</summary>
        public bool WasHeld { get; init; }

        private (bool, DateTimeOffset, int, int, int) Order => (!WasHeld, At, Rank, Arrival, Position);

        public bool IsBefore(Candidate? other) => other is not { } best || Order.CompareTo(best.Order) < 0;
    }
}
