using Mesh.Capabilities;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The unsaved changes whose messages a rollback has discarded. With <c>on-rollback = restore-state</c>, no save may store them.</summary>
/// <remarks>A later send does not lift the refusal, because Mesh cannot know which change that send belongs to.</remarks>
internal sealed class OrphanedChanges
{
    private readonly Dictionary<object, OutgoingMessage> _lostByEntity = new(ReferenceEqualityComparer.Instance);

    public void Add(DbContext context, IEnumerable<object> entities, OutgoingMessage lost)
    {
        foreach (var entity in entities)
        {
            _lostByEntity[entity] = lost;
        }

        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handler when a context returns to its pool
    }

    public void ThrowIfSaved(DbContext context)
    {
        if (_lostByEntity.Count > 0 && EntitySnapshot.GetChanges(context).Find(change => _lostByEntity.ContainsKey(change.Entity)) is { } entry)
        {
            var lost = _lostByEntity[entry.Entity];
            throw new InvalidOperationException(
                $"Cannot save {entry.Metadata.DisplayName()}, because a rollback has discarded the message '{MessageCodec.ReadSentMethod(lost)}' "
                + $"to '{lost.To.Service}', which may belong to its change. Call ChangeTracker.Clear() after the rollback, and then load, "
                + "change and send again.");
        }
    }

    public void Clear() => _lostByEntity.Clear();

    /// <summary>An entity that the application attaches again begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => _lostByEntity.Remove(tracked.Entry.Entity);
}
