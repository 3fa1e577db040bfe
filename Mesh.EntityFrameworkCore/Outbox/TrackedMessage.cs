using Mesh.MailDelivery;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>A message that a context tracks as a row.</summary>
internal sealed class TrackedMessage(DbSet<Dictionary<string, object>> rows, Dictionary<string, object> values, PendingMessage pending)
{
    /// <summary>Looked up each time, because an entry keeps its state after <see cref="ChangeTracker.Clear"/>.</summary>
    public EntityEntry Row => rows.Entry(values);

    public object Entity => values;

    public PendingMessage Pending => pending;

    public OutgoingMessage Message => pending.Message;

    public bool IsPending => Row.State == EntityState.Added;

    /// <summary>The transaction that was open at the send; null for none, and in a key's method.</summary>
    public ObservedTransaction? SentIn { get; init; }

    /// <summary>Whether a transaction or savepoint of the application was open at the send.</summary>
    public bool CanBeRolledBack { get; init; }

    /// <summary>Whether a save has tried to store the message.</summary>
    public bool WasSeen { get; set; }

    /// <summary>Whether a save has written the message, and the context has accepted that.</summary>
    public bool WasSaved { get; set; }

    /// <summary>Whether the message was rolled back, so that only a repeated save can store it.</summary>
    public bool IsRolledBack { get; set; }

    /// <summary>Whether that rollback was <c>RollbackToSavepoint</c>.</summary>
    public bool IsRolledBackToName { get; set; }

    /// <summary>Whether that rollback has also undone changes of the key, which no save repeats.</summary>
    public bool HasLostKeyChanges { get; set; }

    /// <summary>Compares the receivers and the methods. The keys of two jobs do not count, because a repeated job has a new key.</summary>
    public bool HasSameTarget(TrackedMessage other) => Message.Method == other.Message.Method
        && pending.Call.Method == other.Pending.Call.Method // a delayed message is stored under its name
        && (pending.IsJob && other.Pending.IsJob ? Message.To.Service == other.Message.To.Service : Message.To == other.Message.To);
}
