namespace Mesh.Services;

/// <summary>The state injected into a keyed actor's constructor. It delegates to the state of the current request.</summary>
internal interface IActorState
{
    /// <summary>Called before a request is handled, and with null afterwards.</summary>
    void Use(object? state);

    /// <summary>Whether an exception reports unreadable stored state, which is not the actor's fault.</summary>
    bool IsStateError(Exception exception);
}
