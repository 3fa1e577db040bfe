namespace Mesh.TypedServices;

/// <summary>The state of one key between its requests.</summary>
internal abstract class KeyState
{
    /// <summary>Whether there is no state.</summary>
    public abstract bool IsEmpty { get; }

    /// <summary>Changes whenever the state has been loaded from the store again. Always 0 for state in memory.</summary>
    public virtual int LoadNumber => 0;

    /// <summary>Whether each owner of the key activates it without a call. Only a stored key can ask for that.</summary>
    public virtual bool KeepsActive
    {
        get => false;
        set => throw new NotSupportedException("Only a stored key can be kept active.");
    }

    /// <summary>Runs the key's activation hook, once it is certain that a method will run; null if no hook is pending.</summary>
    public Func<ValueTask>? Activate { get; init; }

    /// <summary>Returns the state for one request.</summary>
    public abstract RequestState Begin(bool isReadOnly);

    /// <summary>Runs something brief when the accepted changes are known to hold. For state in memory, that is at once.</summary>
    public virtual void AfterCommit(Action action) => action();
}

/// <summary>The state as one request sees and changes it; also the <see cref="IState{T}"/> of its service.</summary>
internal abstract class RequestState
{
    /// <summary>The request state that adds messages, reminders and subscriptions to this one; null if there is none.</summary>
    public RequestState? Wrapper { get; set; }

    /// <summary>Called on the <see cref="Wrapper"/> by <see cref="IState{T}.Clear"/>.</summary>
    public virtual void OnStateCleared()
    {
    }

    /// <summary>Called on the <see cref="Wrapper"/> by <see cref="IState{T}.DeleteKey"/>.</summary>
    public virtual void OnKeyDeleted()
    {
    }

    /// <summary>
    /// Returns the value for a parameter of the service's constructor: <see cref="IState{T}"/>, or the key's messages or reminders.
    /// </summary>
    public virtual object Of(Type parameter) => this;

    /// <summary>Keeps the request's changes. If it throws, the key's state stays what it was.</summary>
    public abstract void Commit();

    /// <summary>Ends the request. What was not committed is dropped.</summary>
    public abstract void End();
}
