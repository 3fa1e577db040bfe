using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>
/// Decides which receives leave their signal in the queue, because no code would see the signal at present. It is valid until the
/// workflow's code runs again.
/// </summary>
/// <remarks>The history records which receive has got a signal, so a replay never depends on this decision.</remarks>
/// <param name="workflow">The task of the workflow's method.</param>
/// <param name="operations">The open operations, in the order in which the method asked.</param>
/// <param name="runs">The number of times that the method has begun or continued.</param>
/// <param name="token">The token that the method has got.</param>
internal sealed class ReceiveHolds(Task workflow, IEnumerable<InspectedOperation> operations, long runs, CancellationToken token)
{
    private readonly Dictionary<string, long> _latestAwaited = [];
    private readonly Dictionary<object, bool> _holders = new(ReferenceEqualityComparer.Instance);
    private ILookup<Task, (Task Method, TaskUse Use)>? _uses;

    private ILookup<Task, (Task Method, TaskUse Use)> Uses => _uses ??= InspectedOperation.FindMethods(workflow, operations)
        .SelectMany(method => method.GetUses(_holders).Select(found => (Method: method.Task, found.Task, found.Use)))
        .ToLookup(found => found.Task, found => (found.Method, found.Use));

    /// <summary>Returns null if the receive takes its signal now.</summary>
    /// <param name="receive">The receive.</param>
    /// <param name="isFirstSignal">Whether the signal is the oldest in the queue.</param>
    public ReceiveHold? Find(InspectedOperation receive, bool isFirstSignal)
    {
        if (TaskInterest.FindUnawaited(receive.Task) is not { } tasks)
        {
            return null;
        }

        var isReplaced = GetLatestAwaited(receive.Target!) > receive.Run;
        if (receive.WasAwaited && isReplaced && tasks.Count == 1)
        {
            return ReceiveHold.Abandoned;
        }

        var uses = IsStillUnused(receive, tasks) ? [] : tasks.SelectMany(task => Uses[task]).ToArray();
        receive.Search = uses.Length == 0 ? new(runs, receive.Search?.Methods ?? []) : null;
        if (uses.Length == 0)
        {
            // A receive that has never lost a race may be polled from a place that the search does not reach.
            return isReplaced || receive.FirstWaiters?.All(waiter => waiter == receive.Task || IsUnderstood(waiter)) == true
                ? ReceiveHold.Abandoned
                : null;
        }

        // A delay would be visible to a helper that reads the time or a variable, and to code that cancels the receive before its await.
        var hasOwnToken = receive.Token.CanBeCanceled && receive.Token != token;
        if (tasks.Count > 1 || hasOwnToken || uses.Any(found => found.Use.HasFlag(TaskUse.Inspect)))
        {
            return null;
        }

        // The await of a delayed receive suspends its method, which would let a parallel branch overtake the method.
        if (uses.Any(found => (!receive.WasAwaited || WaitsAtGate(found.Method)) && HasParallelBranch(found.Method)))
        {
            return null;
        }

        // Of several completed tasks, Task.WhenAny returns its first argument. A delay must not let a competitor win instead.
        Task[] racers = [.. uses.Where(found => found.Use.HasFlag(TaskUse.Race)).Select(found => found.Method)];
        return racers.Length > 0 && (!isFirstSignal || HasCompetitor(receive, racers)) ? null : new(receive, racers);
    }

    /// <summary>Whether a task cannot belong to a suspended method whose variables are hidden from Mesh.</summary>
    private static bool IsUnderstood(Task waiter) =>
        waiter.IsCompleted || TaskInternals.IsCombinator(waiter) || TaskInternals.FindStateMachine(waiter) is not null;

    /// <summary>Continues an earlier search with the methods that have moved to another await, so that an event costs little.</summary>
    private bool IsStillUnused(InspectedOperation receive, List<Task> tasks)
    {
        if (receive.Search is not { } search)
        {
            return false;
        }

        var begun = operations.Where(open => open.Run > search.Run).Select(open => open.Task);
        return !SuspendedMethod.FindAll(workflow, begun)
            .Where(search.TryAdd)
            .SelectMany(method => method.GetUses(_holders))
            .Any(found => tasks.Contains(found.Task));
    }

    /// <summary>Whether a method waits for the workflow's own code, such as a semaphore, and not for an operation.</summary>
    private bool WaitsAtGate(Task method) =>
        !TaskInternals.GetWithWaiters(operations.Select(open => open.Task)).Contains(method);

    private bool HasParallelBranch(Task method)
    {
        var callers = TaskInternals.GetWithWaiters(method);
        return InspectedOperation.FindMethods(workflow, operations)
            .Any(other => !callers.Contains(other.Task) && !TaskInternals.GetWithWaiters(other.Task).Contains(method));
    }

    private bool HasCompetitor(InspectedOperation receive, Task[] racers) => Uses.Any(uses =>
        uses.Key != receive.Task && uses.Any(found => found.Use != TaskUse.Inspect && racers.Contains(found.Method)));

    /// <summary>Returns the <see cref="InspectedOperation.Run"/> of the latest awaited receive of a signal; 0 if there is none.</summary>
    private long GetLatestAwaited(string signal)
    {
        if (!_latestAwaited.TryGetValue(signal, out var run))
        {
            run = operations.LastOrDefault(open => open.Target == signal && TaskInterest.IsAwaited(open.Task))?.Run ?? 0;
            _latestAwaited[signal] = run;
        }

        return run;
    }
}

/// <summary>A search that has found no code that can use a receive.</summary>
/// <param name="Run">The run of the method at which it was last continued.</param>
/// <param name="Methods">The tasks of the methods that it has covered, each with its await.</param>
internal sealed record FruitlessSearch(long Run, ConditionalWeakTable<Task, RemainingCode> Methods)
{
    /// <summary>Returns false if the search has already covered a method at its current await.</summary>
    public bool TryAdd(SuspendedMethod method)
    {
        var isCovered = Methods.TryGetValue(method.Task, out var code) && code == method.Code;
        Methods.AddOrUpdate(method.Task, method.Code);
        return !isCovered;
    }
}

/// <summary>Says how long a receive that nothing awaits leaves its signal in the queue.</summary>
/// <param name="receive">The receive, if the code may still await it; otherwise null.</param>
/// <param name="racers">The tasks of the methods that may enter the receive into a race.</param>
internal sealed class ReceiveHold(InspectedOperation? receive, Task[] racers)
{
    public static ReceiveHold Abandoned { get; } = new(receive: null, []);

    /// <summary>Whether the signal must come before a later event, because a later await would otherwise have another outcome.</summary>
    /// <param name="next">The operation that ends next; null for the cancellation of the instance.</param>
    public bool EndsBefore(InspectedOperation? next)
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
        // An operation that continues several branches must continue them in their usual order.
        var continued = TaskInternals.GetWithWaiters(next.Task);
        return next.Target == receive.Target || !continued.IsSupersetOf(racers)
            || continued.Any(task => TaskInternals.GetWaiters(task).Skip(1).Any());
    }
}
