using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Mesh.Workflows;

/// <summary>The contender that has won <see cref="IWorkflowContext.RaceAsync"/>.</summary>
/// <param name="index">The position of the contender, starting at 0.</param>
/// <param name="task">The task of the contender.</param>
public sealed class RaceWinner(int index, Task task)
{
    /// <summary>The position of the contender, starting at 0.</summary>
    public int Index => index;

    /// <summary>The losers that have completed anyway, for example because a step could no longer be canceled.</summary>
    public IReadOnlyList<RaceWinner> AlsoCompleted { get; init; } = [];

    /// <summary>The tasks of all contenders.</summary>
    internal IReadOnlyList<Task> Contenders { get; init; } = [];

    /// <summary>The task of the last operation that this contender has begun.</summary>
    internal Task? LastOperation { get; init; }

    /// <summary>Reports that a result which the method has asked for may have been dropped.</summary>
    internal Action? OnResultMissing { get; init; }

    /// <summary>Returns whether the contender has returned a result of a type, other than null.</summary>
    /// <typeparam name="T">The result type of a contender, or a base type of it.</typeparam>
    /// <param name="result">The result.</param>
    /// <exception cref="InvalidOperationException">
    /// No contender returns that type, but this contender has dropped such a result of its last operation.
    /// </exception>
    public bool TryGetResult<T>([NotNullWhen(true)] out T? result)
    {
        if (task.IsCompletedSuccessfully && FindResult<T>(task)?.GetValue(task) is T value)
        {
            result = value;
            return true;
        }

        if (LastOperation is { IsCompletedSuccessfully: true } last && FindResult<T>(last) is not null)
        {
            if (Contenders.All(contender => FindResult<T>(contender) is null))
            {
                throw new InvalidOperationException(
                    $"Cannot get the {typeof(T).Name} of contender {index}, because no contender returns that type. Return the result "
                    + "from the contender, and pass the contenders as new RaceContenders { first, second }.");
            }

            if (!HasResult(task))
            {
                OnResultMissing?.Invoke();
            }
        }

        result = default;
        return false;
    }

    /// <summary>Returns whether a task is of a type that has a result.</summary>
    internal static bool HasResult(Task source) => FindResult<object>(source) is not null;

    /// <summary>Finds <see cref="Task{TResult}.Result"/>. A task without a result can have an internal struct as a placeholder.</summary>
    private static PropertyInfo? FindResult<T>(Task source) =>
        source.GetType().GetProperty(nameof(Task<T>.Result)) is { PropertyType: var type } property
        && (type == typeof(T) || type is not { IsValueType: true, IsVisible: false })
        && (type.IsAssignableTo(typeof(T)) || Nullable.GetUnderlyingType(type) == typeof(T))
            ? property
            : null;
}
