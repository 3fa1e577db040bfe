using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Keys;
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

    /// <summary>Whether the message was unsaved at a rollback to a savepoint whose creation Mesh has not seen.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Whether another message has the same receiver and method. Each job with a generated ID has its own key.</summary>
    public bool HasSameTarget(TrackedMessage other) =>
        Message.To.Service == other.Message.To.Service && pending.Call.Method == other.Pending.Call.Method
        && (Message.To.Key == other.Message.To.Key || (JobKeys.IsGenerated(Message.To.Key) && JobKeys.IsGenerated(other.Message.To.Key)));

    public override string ToString() => $"'{Message.Method}' to '{Message.To.Service}'";
}
