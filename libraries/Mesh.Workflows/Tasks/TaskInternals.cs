using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace Mesh.Workflows;

/// <summary>Reads what no public member of .NET tells about tasks. All knowledge of the runtime's private fields is here.</summary>
/// <remarks><see cref="TaskProbe"/> must cover every field and type that this class reads.</remarks>
internal static class TaskInternals
{
    private const string ContinuationField = "m_continuationObject";

    private static readonly ConcurrentDictionary<(Type Type, string Name), FieldInfo?> Fields = new();

    /// <summary>Whether the wrapper that a debugger or an event listener puts around a continuation has its known form.</summary>
    public static bool CanReadTracedContinuations =>
        Type.GetType("System.Runtime.CompilerServices.AsyncMethodBuilderCore+ContinuationWrapper") is { } wrapper
        && FindField(wrapper, "_continuation") is not null;

    /// <summary>Whether anything waits directly for a task. If the runtime lacks the field, every task counts as awaited.</summary>
    public static bool HasContinuation(Task task) => FindField(typeof(Task), ContinuationField) is null || GetContinuations(task).Any();

    /// <summary>
    /// Returns the unfinished tasks that wait directly for a task: those of async methods, and those of combinators such as
    /// <c>Task.WhenAny</c>. Null stands for any other continuation.
    /// </summary>
    public static IEnumerable<Task?> GetWaiters(Task task) =>
        GetContinuations(task).Select(FindTask).Where(waiter => waiter is not { IsCompleted: true });

    /// <summary>Returns some tasks, and all tasks that wait for them directly or indirectly.</summary>
    public static HashSet<Task> GetWithWaiters(params IEnumerable<Task> tasks)
    {
        var found = tasks.ToHashSet();
        var pending = new Stack<Task>(found);
        while (pending.TryPop(out var task))
        {
            foreach (var waiter in GetWaiters(task).OfType<Task>().Where(found.Add))
            {
                pending.Push(waiter);
            }
        }

        return found;
    }

    /// <summary>Returns the state machine of an unfinished async method; null for any other task.</summary>
    public static object? FindStateMachine(Task task) => task.IsCompleted ? null : Read(task, "StateMachine");

    /// <summary>Whether a task belongs to <c>WhenAll</c>, <c>WhenAny</c>, <c>Unwrap</c> or <c>WaitAsync</c>.</summary>
    public static bool IsCombinator(Task task) => IsRace(task) || task.GetType().Name.Split('`')[0] is "WhenAllPromise" or "UnwrapPromise";

    public static bool IsRace(Task task) =>
        task.GetType().Name.Split('`')[0] is "TwoTaskWhenAnyPromise" or "CompleteOnInvokePromise" or "CancellationPromise";

    public static object? FindResult(Task task) => Read(task, "m_result");

    public static Task? FindTaskOfAwaiter(object? awaiter) => Read(awaiter, "m_task") as Task;

    /// <summary>Whether a task has failed, and no code has awaited it or read its exception.</summary>
    public static bool HasUnobservedException(Task task) =>
        task.IsFaulted && Read(Read(Read(task, "m_contingentProperties"), "m_exceptionsHolder"), "m_isHandled") is false;

    /// <summary>Whether the next release of a semaphore continues a method on a scheduler.</summary>
    public static bool HasWaiterOn(SemaphoreSlim semaphore, SynchronizationContext scheduler) =>
        Read(Read(Read(semaphore, "m_asyncHead"), ContinuationField), "m_syncContext") == scheduler;

    private static IEnumerable<object> GetContinuations(Task task)
    {
        // Task.WhenAny removes its continuation from the losers, which leaves null in the field or in its list.
        var value = Read(task, ContinuationField);
        return (value as IList ?? new[] { value }).OfType<object>();
    }

    private static Task? FindTask(object? continuation) => continuation switch
    {
        null => null,
        Task task => task,
        Delegate { Target: Task method } => method,
        Delegate traced => FindTask(Read(traced.Target, "_continuation")), // a debugger or an event listener wraps continuations
        _ => FindTask(Read(continuation, "m_action")),
    };

    private static object? Read(object? owner, string name) => owner is null ? null : FindField(owner.GetType(), name)?.GetValue(owner);

    private static FieldInfo? FindField(Type type, string name) =>
        Fields.GetOrAdd((type, name), static key => Array.Find(ApplicationObjects.GetFields(key.Type), field => field.Name == key.Name));
}
