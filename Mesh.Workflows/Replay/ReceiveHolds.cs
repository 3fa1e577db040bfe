namespace Mesh.Workflows;

/// <summary>
/// Decides which receives leave their signal in the queue, because no code would see the signal at present. It is valid until the
/// workflow's code runs again.
/// </summary>
/// <remarks>The history records which receive has got a signal, so a replay never depends on this decision.</remarks>
internal sealed class ReceiveHolds(Execution execution)
{
    private readonly Dictionary<string, long> _latestAwaited = [];
    private ILookup<Task, (Task Method, TaskUse Use)>? _uses;

    /// <summary>Returns null if the receive takes its signal now.</summary>
    public ReceiveHold? Find(Operation receive)
    {
        if (!execution.Definition.Applies(WorkflowRule.SignalsWaitForAnAwait) || TaskInterest.FindUnawaited(receive.Task) is not { } tasks)
        {
            return null;
        }

        var isReplaced = GetLatestAwaited(receive.Target!) > receive.Run;
        if (receive.WasAwaited && isReplaced)
        {
            return ReceiveHold.Abandoned;
        }

        var uses = tasks.SelectMany(GetUses).Where(found => found.Use != TaskUse.None).ToArray();
        if (uses.Length == 0)
        {
            // A receive that has never lost a race may be polled from a place that the search does not reach.
            return receive.WasAwaited || isReplaced ? ReceiveHold.Abandoned : null;
        }

        if (uses.Any(found => found.Use.HasFlag(TaskUse.Inspect)))
        {
            return null;
        }

        var mayBeInRace = tasks.Count > 1;
        return new(receive, [.. uses.Where(found => mayBeInRace || found.Use.HasFlag(TaskUse.Race)).Select(found => found.Method)]);
    }

    private IEnumerable<(Task Method, TaskUse Use)> GetUses(Task task)
    {
        _uses ??= execution.FindMethods()
            .SelectMany(method => method.GetTasks().Select(variable => (Method: method, variable.Field, variable.Task)))
            .Where(found => !found.Task.IsCompleted)
            .ToLookup(found => found.Task, found => (found.Method.Task, found.Method.Code.GetUse(found.Field)));
        return _uses[task];
    }

    /// <summary>Returns the <see cref="Operation.Run"/> of the latest awaited receive of a signal; 0 if there is none.</summary>
    private long GetLatestAwaited(string signal)
    {
        if (!_latestAwaited.TryGetValue(signal, out var run))
        {
            run = execution.Open.Values.LastOrDefault(open => open.Target == signal && TaskInterest.IsAwaited(open.Task))?.Run ?? 0;
            _latestAwaited[signal] = run;
        }

        return run;
    }
}

/// <summary>Says how long a receive that nothing awaits leaves its signal in the queue.</summary>
/// <param name="receive">The receive, if the code may still await it; otherwise null.</param>
/// <param name="racers">The tasks of the methods that may enter the receive into a race.</param>
internal sealed class ReceiveHold(Operation? receive, Task[] racers)
{
    public static ReceiveHold Abandoned { get; } = new(receive: null, []);

    /// <summary>Whether the signal must come before a later event, because a later await would otherwise have another outcome.</summary>
    /// <param name="next">The operation that ends next; null for the cancellation of the instance.</param>
    public bool EndsBefore(Operation? next)
    {
        if (receive is null)
        {
            return false;
        }

        if (next is null)
        {
            return receive.Token.CanBeCanceled || racers.Length > 0;
        }

        // The first condition covers the receive's own timeout. Any operation that a racer is not waiting for may be a competitor.
        return next.Target == receive.Target || !TaskInternals.GetWithWaiters(next.Task).IsSupersetOf(racers);
    }
}
