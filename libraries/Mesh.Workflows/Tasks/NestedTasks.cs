using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Finds tasks inside tuples, collections, delegates and the application's objects. It runs none of their code.</summary>
internal static class NestedTasks
{
    /// <summary>The maximum number of objects in one search, because an injected service can refer to a large cache.</summary>
    private const int MaxObjects = 10_000;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> Searched = new();

    /// <summary>Returns the unfinished tasks to which a value refers.</summary>
    /// <param name="value">The value.</param>
    /// <param name="visited">The objects to skip. The search adds the objects that it visits.</param>
    public static IEnumerable<Task> Find(object value, HashSet<object> visited)
    {
        var (pending, remaining) = (new Queue<object>([value]), MaxObjects);
        while (pending.TryDequeue(out var next))
        {
            if (next is Task { IsCompleted: false } task)
            {
                yield return task;
            }
            else if (MayHoldTask(next.GetType()) && visited.Add(next))
            {
                foreach (var part in GetParts(next).Take(remaining).OfType<object>())
                {
                    pending.Enqueue(part);
                    remaining--;
                }
            }
        }
    }

    /// <summary>Whether a field can lead to a task, and is not part of the compiler's own bookkeeping.</summary>
    public static bool IsSearched(FieldInfo field) => !IsScalar(field.FieldType)
        && field.Name != "<>t__builder" && !field.Name.StartsWith(RemainingCode.AwaiterPrefix, StringComparison.Ordinal);

    private static bool IsScalar(Type type) => type.IsPrimitive || type.IsEnum || type.IsPointer || type == typeof(string);

    private static bool MayHoldTask(Type type) => type.IsArray
        ? !IsScalar(type.GetElementType()!)
        : type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(Task)) || GetFields(type).Length > 0;

    private static IEnumerable<object?> GetParts(object value) => value switch
    {
        Array array => array.Cast<object?>(),
        Delegate methods => methods.GetInvocationList().Select(method => method.Target),
        Task task => [TaskInternals.FindResult(task)],
        _ => GetFields(value.GetType()).Select(field => field.GetValue(value)),
    };

    private static FieldInfo[] GetFields(Type type) => Searched.GetOrAdd(
        type,
        static type => ApplicationObjects.IsTransparent(type) || IsContainer(type)
            ? Array.FindAll(ApplicationObjects.GetFields(type), IsSearched)
            : []);

    private static bool IsContainer(Type? type) => type?.Namespace?.Split('.') switch
    {
        ["System", "Collections", ..] or ["System", "Linq"] => true,
        ["System"] or ["System", "Threading", "Tasks"] or ["System", "Runtime", "CompilerServices"] =>
            type.IsGenericType || type == typeof(ValueTask) || type == typeof(TaskAwaiter),
        _ => type is not null && IsContainer(type.BaseType),
    };
}
