namespace Mesh.Keys;

/// <summary>The changes of one method call. The key gets all of them or none.</summary>
/// <remarks>
/// A call that can change only its state uses a <see cref="RequestState"/> directly. Other calls have a <see cref="UnitOfWork"/>.
/// </remarks>
internal abstract class CallChanges
{
    /// <summary>The state as the call sees it.</summary>
    public abstract RequestState State { get; }

    /// <inheritdoc cref="WorkPart.FindCause"/>
    public virtual Exception? FindCause(Exception exception) => null;

    /// <summary>Does the asynchronous work that must precede <see cref="Accept"/>. If it throws, the call has failed.</summary>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => default;

    /// <summary>Hands the changes to the key. If it throws, the key stays as it was. A stored key commits the changes later.</summary>
    public abstract void Accept();

    /// <summary>Ends the call, and discards changes that were not accepted.</summary>
    public abstract ValueTask EndAsync();
}

/// <summary>The state as one method call sees and changes it; also the <c>IState&lt;T&gt;</c> of its service.</summary>
internal abstract class RequestState : CallChanges
{
    /// <inheritdoc/>
    public sealed override RequestState State => this;

    /// <summary>Creates a savepoint. Returns a function that restores the state.</summary>
    public abstract Undo Mark();

    /// <inheritdoc cref="CallChanges.EndAsync"/>
    public abstract void End();

    /// <inheritdoc/>
    public sealed override ValueTask EndAsync()
    {
        End();
        return default;
    }
}
