using System.Collections;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>The contenders of a race, as in <c>context.RaceAsync(new RaceContenders { first, second })</c>.</summary>
/// <remarks>Unlike a collection expression or an array, this list keeps the result of an <c>async</c> lambda.</remarks>
public sealed class RaceContenders : IEnumerable<Func<CancellationToken, Task>>
{
    private readonly List<Func<CancellationToken, Task>> _contenders = [];

    /// <summary>Adds a contender.</summary>
    /// <param name="contender">The contender.</param>
    public void Add(Func<CancellationToken, Task> contender) => _contenders.Add(contender);

    /// <summary>Adds an <c>async</c> lambda that returns a result.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="contender">The contender.</param>
    [OverloadResolutionPriority(1)]
    public void Add<T>(Func<CancellationToken, ValueTask<T>> contender)
    {
        // Of the expressions that return a Task, only an async lambda also converts to this delegate type.
        _contenders.Add(token => contender(token).AsTask());
    }

    /// <inheritdoc/>
    public IEnumerator<Func<CancellationToken, Task>> GetEnumerator() => _contenders.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
