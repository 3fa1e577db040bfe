namespace Mesh.Keys;

/// <summary>What one feature changes in one method call. Each step runs for all parts before the next step begins.</summary>
internal abstract class WorkPart
{
    /// <summary>Only <see cref="UnitOfWork"/> uses this link, which saves each call a list.</summary>
    public WorkPart? Next { get; set; }

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public virtual Undo Mark() => MarkSends();

    /// <summary>Like <see cref="Mark"/>, but the function discards only messages and events.</summary>
    public virtual Undo MarkSends() => static () => { };

    /// <summary>Returns the failure that counts instead of an exception of the method or a filter; null if the part knows none.</summary>
    public virtual Exception? FindCause(Exception exception) => null;

    /// <summary>
    /// Step 1: the method has returned, and the service object is disposed of. So is its scope, unless a part keeps the
    /// <see cref="CallScope"/>. An exception fails the call. A read-only call skips this step.
    /// </summary>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => default;

    /// <summary>Step 2: the service can make no further change, and the key has not changed yet. An exception fails the call.</summary>
    public virtual void Validate()
    {
    }

    /// <summary>Step 3: copies the changes to <see cref="UnitOfWork.Target"/>. Must not throw. A read-only call skips this step.</summary>
    public virtual void Apply()
    {
    }

    /// <summary>Step 4: releases what the part holds. Runs for every call, and must not throw.</summary>
    /// <param name="wasAccepted">Whether the call has succeeded. The commit of a stored key is still to come.</param>
    public virtual ValueTask EndAsync(bool wasAccepted) => default;
}
