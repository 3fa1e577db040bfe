using System.Collections;
using System.Reflection;

namespace Mesh.Workflows;

/// <summary>An async method that waits at an await. It is valid until the workflow's code runs again.</summary>
internal sealed class SuspendedMethod
{
    private readonly object _machine;
    private readonly FieldInfo[] _fields;

    private SuspendedMethod(Task task, object machine)
    {
        (Task, _machine, _fields) = (task, machine, ApplicationObjects.GetFields(machine.GetType()));
        var state = Array.Find(_fields, field => field.Name == RemainingCode.StateField)?.GetValue(machine);
        Code = RemainingCode.Get(machine.GetType(), state as int?);
    }

    /// <summary>The task that the method has returned.</summary>
    public Task Task { get; }

    public RemainingCode Code { get; }

    /// <summary>Returns null unless the task belongs to an unfinished async method.</summary>
    public static SuspendedMethod? Find(Task? task) =>
        task is not null && TaskInternals.FindStateMachine(task) is { } machine ? new(task, machine) : null;

    /// <summary>Returns the methods that wait for some operations, and the methods that the outermost method waits for.</summary>
    public static IEnumerable<SuspendedMethod> FindAll(Task outermost, IEnumerable<Task> operations)
    {
        var called = new HashSet<Task>();
        var method = Find(outermost);
        while (method is not null && called.Add(method.Task))
        {
            method = Find(method.FindAwaited());
        }

        return TaskInternals.GetWithWaiters(operations.Concat(called)).Select(Find).OfType<SuspendedMethod>();
    }

    /// <summary>Returns the tasks that the method may still use. A task inside another value counts as inspected.</summary>
    /// <param name="holders">Whether objects refer to any task. Branches share this knowledge, because they often share large data.</param>
    public IEnumerable<(Task Task, TaskUse Use)> GetUses(Dictionary<object, bool> holders)
    {
        var visited = new HashSet<object>(ReferenceEqualityComparer.Instance);
        foreach (var (field, value) in GetVariables(visited, IsDeadLocal).ToArray())
        {
            var tasks = GetTasks(value);
            var isVariable = field.DeclaringType == _machine.GetType() || ApplicationObjects.IsClosure(field.DeclaringType!);
            var use = isVariable || tasks.Length > 0 ? Code.GetUse(field) : TaskUse.Inspect;
            if (use == TaskUse.None)
            {
                continue;
            }

            foreach (var task in tasks)
            {
                yield return (task, use);
            }

            var nested = !visited.Contains(value) && HoldsTask(value, holders) ? NestedTasks.Find(value, visited) : [];
            foreach (var task in nested.Except(tasks))
            {
                yield return (task, TaskUse.Inspect);
            }
        }
    }

    /// <summary>Returns the method's variables, including captured variables and the fields of the application's objects.</summary>
    public IEnumerable<(FieldInfo Field, object Value)> GetVariables() =>
        GetVariables(new(ReferenceEqualityComparer.Instance), skip: _ => false);

    /// <summary>A Debug build keeps local variables that an optimized build has dropped.</summary>
    private bool IsDeadLocal(FieldInfo field) => field.DeclaringType == _machine.GetType()
        && field.Name.Contains(">5__", StringComparison.Ordinal) && Code.GetUse(field) == TaskUse.None;

    private IEnumerable<(FieldInfo Field, object Value)> GetVariables(HashSet<object> visited, Func<FieldInfo, bool> skip)
    {
        var owners = new Queue<(object Owner, int Depth)>([(_machine, 0)]);
        while (owners.TryDequeue(out var next))
        {
            foreach (var field in ApplicationObjects.GetFields(next.Owner.GetType()))
            {
                if (!NestedTasks.IsSearched(field) || skip(field) || field.GetValue(next.Owner) is not { } value)
                {
                    continue;
                }

                yield return (field, value);
                if (value is ValueType && !ApplicationObjects.IsClosure(value.GetType()))
                {
                    continue;
                }

                value = (value as Delegate)?.Target ?? value; // in optimized code, only a lambda may refer to its captured variables
                if (next.Depth < ApplicationObjects.MaxDepth && ApplicationObjects.IsTransparent(value.GetType()) && visited.Add(value))
                {
                    owners.Enqueue((value, next.Depth + 1));
                }
            }
        }
    }

    private static bool HoldsTask(object value, Dictionary<object, bool> holders) => holders.TryGetValue(value, out var holds)
        ? holds
        : holders[value] = NestedTasks.Find(value, new(ReferenceEqualityComparer.Instance)).Any();

    private static Task[] GetTasks(object value)
    {
        try
        {
            return value switch
            {
                Task task => [task],
                ValueType => [], // a default ImmutableArray cannot be enumerated
                IReadOnlyCollection<Task> tasks => [.. tasks.OfType<Task>()],
                IDictionary map when Array.Exists(map.GetType().GenericTypeArguments, typeof(Task).IsAssignableFrom) =>
                    [.. map.Keys.OfType<Task>(), .. map.Values.OfType<Task>()],
                _ => [],
            };
        }
        catch (InvalidOperationException) // another thread has changed the collection, so it belongs to a service
        {
            return [];
        }
    }

    private Task? FindAwaited() => _fields
        .Where(field => field.Name.StartsWith(RemainingCode.AwaiterPrefix, StringComparison.Ordinal))
        .Select(field => TaskInternals.FindTaskOfAwaiter(field.GetValue(_machine)))
        .FirstOrDefault(task => task is not null);
}
