namespace Mesh.TypedServices;

/// <summary>The state of one key between its requests.</summary>
internal abstract class KeyState
{
    /// <summary>Whether there is no state.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>Returns the state for one request.</summary>
    public abstract RequestState Begin(bool isReadOnly);
}

/// <summary>The state as one request sees and changes it; also the <see cref="IState{T}"/> of its service.</summary>
internal abstract class RequestState
{
    /// <summary>
    /// Returns the value for a parameter of the service's constructor: <see cref="IState{T}"/>, or the key's messages or reminders.
    /// </summary>
    public virtual object Of(Type parameter) => this;

    /// <summary>Keeps the request's changes. If it throws, the key's state stays what it was.</summary>
    public abstract void Commit();

    /// <summary>Ends the request. What was not committed is dropped.</summary>
    public abstract void End();
}
