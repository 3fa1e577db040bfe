using Mesh.Keys;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>
/// The <see cref="IState{T}"/> injected into a keyed actor's constructor. It delegates to the state of the current request.
/// </summary>
internal sealed class ActorState<T> : IState<T>, IActorState
    where T : class, new()
{
    private IState<T>? _current;

    /// <inheritdoc/>
    public T Value
    {
        get => Current.Value;
        set => Current.Value = value;
    }

    private IState<T> Current => _current
        ?? throw new InvalidOperationException(
            "The state of a keyed actor is available only while HandleAsync runs. Do not use it in the constructor, OnActivate or "
            + "OnMessage.");

    /// <inheritdoc/>
    public void Clear() => Current.Clear();

    /// <inheritdoc/>
    public void DeleteKey() => Current.DeleteKey();

    /// <inheritdoc/>
    public void Use(object? state) => _current = (IState<T>?)state;

    /// <inheritdoc/>
    public bool IsStateError(Exception exception) => exception is IncompatibleStateException;
}
