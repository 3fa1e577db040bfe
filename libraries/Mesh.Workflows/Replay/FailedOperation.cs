namespace Mesh.Workflows;

/// <summary>A failure that an execution has delivered to its method.</summary>
/// <param name="Entry">The entry of the failure.</param>
/// <param name="Tasks">The task of the operation, and all tasks that were waiting for it.</param>
/// <param name="Run">The <see cref="Execution.Runs"/> at which the method got the failure.</param>
internal sealed record FailedOperation(HistoryEntry Entry, HashSet<Task> Tasks, long Run)
{
    /// <summary>Whether the failure has stopped at a task that no code has awaited.</summary>
    public bool IsUnobserved => Tasks.Any(TaskInternals.HasUnobservedException);

    /// <summary>Whether this failure has ended another branch of the fan-out in which a second failure has occurred.</summary>
    /// <param name="other">The second failure.</param>
    /// <param name="method">The task of the workflow's method, which has ended.</param>
    public bool IsSiblingOf(FailedOperation other, Task method) =>
        Tasks.All(task => task == method || (task.IsFaulted && !TaskInternals.HasUnobservedException(task)))
        && (Joins.Intersect(other.Joins).Any() || !Tasks.Contains(method) || (Joins.Length > 0 && !other.Tasks.Contains(method)));

    /// <summary>The tasks of combinators such as <c>Task.WhenAll</c>, which are nested types of <see cref="Task"/>.</summary>
    private Task[] Joins { get; } = [.. Tasks.Where(task => task.GetType().DeclaringType == typeof(Task))];
}
