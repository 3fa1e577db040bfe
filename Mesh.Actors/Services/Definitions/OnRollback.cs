namespace Mesh.Configuration;

/// <summary>
/// Specifies what happens to a key's state, collections, reminders, timers and subscriptions when its method rolls back a transaction or
/// savepoint of <c>IMeshDb</c>. A rollback always discards the rows, messages and events that the transaction has written.
/// </summary>
public enum OnRollback
{
    /// <summary>A rollback restores the state. The method must not undo its changes by hand. This is the default.</summary>
    RestoreState,

    /// <summary>A rollback keeps the changes of the state, such as a count of wrong codes.</summary>
    KeepState,
}
