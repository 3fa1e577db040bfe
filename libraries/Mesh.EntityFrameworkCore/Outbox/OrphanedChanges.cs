using Mesh.EntityFrameworkCore.Tables;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The unsaved changes whose messages a rollback has discarded. No save may store those changes.</summary>
/// <remarks>A later send does not lift the refusal, because Mesh cannot know which change that send belongs to.</remarks>
internal sealed class OrphanedChanges
{
    private readonly Dictionary<object, OutgoingMessage> _lostByEntity = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _detached = new(ReferenceEqualityComparer.Instance); // one by one, and not by ChangeTracker.Clear()
    private object[] _latestSave = []; // the changed entities of the latest save whose messages can be rolled back

    /// <summary>Records the changes that a save stores together with its messages.</summary>
    public void OnSaving(DbContext context) => _latestSave = [.. ApplicationEntities.GetChanges(context).Select(entry => entry.Entity)];

    /// <summary>Records the changes that the discarded messages may belong to.</summary>
    /// <param name="context">The context.</param>
    /// <param name="last">The latest of the unsaved messages that the rollback discards.</param>
    public void OnRolledBack(DbContext context, TrackedMessage last)
    {
        // A message that a save has seen belongs to the changes of that save. Any change may belong to another message.
        var changed = ApplicationEntities.GetChanges(context).Select(entry => entry.Entity);
        foreach (var entity in last.WasSeen ? changed.Intersect<object>(_latestSave, ReferenceEqualityComparer.Instance) : changed)
        {
            _lostByEntity[entity] = last.Message;
        }

        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handlers when a context returns to its pool
        context.ChangeTracker.StateChanged -= OnStateChanged;
        context.ChangeTracker.StateChanged += OnStateChanged;
    }

    /// <summary>Called before each save, even if the context has no messages.</summary>
    public void ThrowIfInSave(DbContext context)
    {
        if (_lostByEntity.Count > 0 && ApplicationEntities.GetChanges(context).Find(change => _lostByEntity.ContainsKey(change.Entity)) is { } entry)
        {
            var lost = _lostByEntity[entry.Entity];
            throw new InvalidOperationException(
                $"Cannot save {entry.Metadata.DisplayName()}, because a rollback has discarded the message '{lost.Method}' "
                + $"to '{lost.To.Service}', which may belong to its change. Call ChangeTracker.Clear() after the rollback, and then load, "
                + "change and send again.");
        }
    }

    public void Clear()
    {
        _lostByEntity.Clear();
        _detached.Clear();
        _latestSave = [];
    }

    /// <summary>An entity that the application attaches after it has cleared the context begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs attached)
    {
        if (!_detached.Remove(attached.Entry.Entity))
        {
            _lostByEntity.Remove(attached.Entry.Entity);
        }
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change.NewState == EntityState.Detached && _lostByEntity.ContainsKey(change.Entry.Entity))
        {
            _detached.Add(change.Entry.Entity);
        }
    }
}
