using System.Diagnostics.CodeAnalysis;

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

    /// <summary>Returns whether the contender's task is a <see cref="Task{TResult}"/> of a type, with a result other than null.</summary>
    /// <typeparam name="T">The declared result type of a contender.</typeparam>
    /// <param name="result">The result.</param>
    public bool TryGetResult<T>([NotNullWhen(true)] out T? result)
    {
        var typed = task as Task<T>;
        result = typed is { IsCompletedSuccessfully: true } ? typed.GetAwaiter().GetResult() : default;
        return typed is { IsCompletedSuccessfully: true } && result is not null;
    }
}
