using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>What one attempt of a message, a job or a reminder needs from its key. An attempt neither loads nor commits the key.</summary>
internal interface IAttemptScope
{
    DurableKey Key { get; }

    /// <summary>Runs the key's methods.</summary>
    IKeyRequests Service { get; }

    /// <summary>Reports whether this node still serves the key.</summary>
    ServedKey Served { get; }

    /// <summary>Canceled when the key must move to another node.</summary>
    CancellationToken Stopping { get; }

    /// <summary>Whether the key's methods can have a transaction on the application's tables.</summary>
    bool UsesTables { get; }

    KeySettings Settings { get; }

    StateStore Store { get; }

    TimeProvider Clock { get; }

    ThrottledLog Log { get; }

    /// <summary>Called before the method of a message or a reminder starts.</summary>
    void BeginBackgroundMethod(RequestKind kind, string name, MessageOptionsAttribute? options, long? number = null, RunningJob? job = null);

    /// <summary>Called when the method of a message or a reminder has returned.</summary>
    /// <exception cref="MethodAbandonedException">The method has been abandoned, and its failure is recorded without this turn.</exception>
    void EndBackgroundMethod();

    /// <summary>Limits a wait for the store. The deadline shares its timer with the deadlines of other keys.</summary>
    StoreDeadline CreateDeadline(TimeSpan timeLeft);
}
