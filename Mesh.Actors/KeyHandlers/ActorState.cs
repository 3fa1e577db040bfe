using Mesh.Capabilities;
using Mesh.Services;

namespace Mesh.KeyHandlers;

/// <summary>
/// The <see cref="IState{T}"/> injected into a keyed actor's constructor. It delegates to the state of the current request.
/// </summary>
internal sealed class ActorState<T> : IState<T>, IActorState
    where T : class, new()
{
    private IState<T>? _ofRequest;

    /// <inheritdoc/>
    public T Value
    {
        get => OfRequest.Value;
        set => OfRequest.Value = value;
    }

    private IState<T> OfRequest => _ofRequest
        ?? throw new InvalidOperationException(
            "The state of a keyed actor is available only while HandleAsync runs. Do not use it in the constructor, OnActivate or "
            + "OnMessage.");

    /// <inheritdoc/>
    public void Clear() => OfRequest.Clear();

    /// <inheritdoc/>
    public void Use(object? state) => _ofRequest = (IState<T>?)state;

    /// <inheritdoc/>
    public bool IsOfState(Exception fault) => fault is IncompatibleStateException;
}
