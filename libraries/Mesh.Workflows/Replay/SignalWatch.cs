namespace Mesh.Workflows;

/// <summary>Finds the signals that a method has received, but may not have read or handled to the end.</summary>
/// <remarks>
/// The findings come from the order of the method's operations, so they do not depend on how the method was compiled. An inspection of
/// tasks can only clear a signal. Correct code that polls a receive is also found, so a finding never blocks an instance.
/// </remarks>
internal sealed class SignalWatch(Execution execution)
{
    private readonly Dictionary<string, List<NotedSignal>> _unanswered = []; // by method; the code has done nothing after these signals
    private readonly List<NotedSignal> _found = [];

    /// <summary>The latest signal that has led to the code that is running; null if there is none.</summary>
    public SignalCause? Cause { get; set; }

    /// <summary>The signals that would be reported if the method ended now, oldest first.</summary>
    public NotedSignal[] Unread => _unanswered.Count == 0 ? [] : [.. _unanswered.Values.SelectMany(same => same).OrderBy(one => one.At)];

    /// <summary>Whether a receive is known to be awaited by code that reads it, although that code may begin nothing afterward.</summary>
    /// <remarks>Call it while the receive is open.</remarks>
    public bool IsRead(Operation receive)
    {
        if (execution.IsExact(receive))
        {
            return receive.Contender is null; // a contender may also wait for a task from outside its race
        }

        return execution.Definition.Settings.InspectsTasks
            && TaskInterest.IsJoinedBy(receive.Contender?.Task ?? execution.Result, receive.Task);
    }

    public void OnBegun(Operation operation)
    {
        operation.Cause = Cause;
        if (operation.Kind == WorkflowOperationKind.Receive && _unanswered.Remove(operation.Target!, out var earlier))
        {
            Report(earlier);
        }
    }

    /// <summary>Called before the method gets an event. Returns the signal if the event is one.</summary>
    /// <param name="entry">The event.</param>
    /// <param name="operation">The operation that ends; null for the cancellation of the instance.</param>
    public NotedSignal? OnEvent(HistoryEntry entry, Operation? operation)
    {
        Cause = operation?.Cause;

        // The caller of a request learns by itself that the request has no answer.
        if (operation is null || entry is not { Kind: WorkflowOperationKind.Receive, Value: not null, Request: null })
        {
            return null;
        }

        var signal = new NotedSignal(entry.Name, operation.Target!, entry.At);
        Cause = new(signal, Cause);
        operation.Contender?.OnReceived(signal);
        return signal;
    }

    /// <summary>Notes a signal after which the method has done nothing. It is reported if another receive wants such a signal.</summary>
    public void OnNoReaction(NotedSignal signal, Operation receive)
    {
        if (execution.Open.Values.Any(open => open.Kind == receive.Kind && open.Target == receive.Target && open.Run >= receive.Run))
        {
            Report([signal]);
        }
        else if (!_unanswered.TryAdd(signal.Method, [signal]))
        {
            _unanswered[signal.Method].Add(signal);
        }
    }

    /// <summary>Reports the signal that a branch was still handling, if the method or the round ends for another reason.</summary>
    public void OnDropped(Operation wait)
    {
        if (wait is { Kind: WorkflowOperationKind.Sleep, Cause: { } cause } && Cause?.Includes(cause) != true
            && !execution.IsCancellationRequested && TaskInternals.HasContinuation(wait.Task))
        {
            Report([cause.Signal]);
        }
    }

    /// <summary>Reports the signals of a round or a method that has ended.</summary>
    public void Close(string prefix)
    {
        Contender.Current?.OnRoundEnded(prefix);
        foreach (var signals in _unanswered.Values)
        {
            Report(signals.Where(IsClosed));
            signals.RemoveAll(IsClosed);
        }

        bool IsClosed(NotedSignal signal) => signal.Receive.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>A replay reports nothing, because the first run has done so.</summary>
    public void Report(IEnumerable<NotedSignal> signals) => _found.AddRange(execution.IsReplaying ? [] : signals);

    /// <summary>Returns the new findings that an instance does not have yet.</summary>
    public NotedSignal[] Take(Instance instance)
    {
        NotedSignal[] found = _found.Count == 0 ? [] : [.. _found.Except(instance.Unhandled ?? [])];
        _found.Clear();
        return found;
    }
}

/// <summary>A signal that has led to an operation, and the signal that had led to the receive of that signal.</summary>
internal sealed class SignalCause(NotedSignal signal, SignalCause? earlier)
{
    public NotedSignal Signal => signal;

    private SignalCause? Earlier => earlier;

    public bool Includes(SignalCause other)
    {
        var cause = this;
        while (cause is not null && cause != other)
        {
            cause = cause.Earlier;
        }

        return cause is not null;
    }
}
