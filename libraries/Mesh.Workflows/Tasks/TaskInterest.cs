namespace Mesh.Workflows;

/// <summary>Finds out whether any code would act on the completion of a task.</summary>
internal static class TaskInterest
{
    /// <summary>
    /// Returns null if code awaits a task. Otherwise, returns the task and the tasks that only pass its result on: those of combinators
    /// such as <c>Task.WhenAll</c>, and those of methods that only return.
    /// </summary>
    public static List<Task>? FindUnawaited(Task task)
    {
        List<Task> tasks = [task];
        for (var index = 0; index < tasks.Count; index++)
        {
            foreach (var waiter in TaskInternals.GetWaiters(tasks[index]))
            {
                if (waiter is null || !(SuspendedMethod.Find(waiter)?.Code.OnlyReturns ?? TaskInternals.IsCombinator(waiter)))
                {
                    return null;
                }

                if (!tasks.Contains(waiter))
                {
                    tasks.Add(waiter);
                }
            }
        }

        return tasks;
    }

    /// <summary>Whether a method waits for a task, with no combinator between them that could end without that task.</summary>
    public static bool IsJoinedBy(Task method, Task task) =>
        TaskInternals.GetWithWaiters(task) is var waiters && waiters.Contains(method)
        && !waiters.Except(TaskInternals.GetWithWaiters(method)).Any(TaskInternals.IsRace);

    public static bool IsAwaited(Task task) => FindUnawaited(task) is null;
}
