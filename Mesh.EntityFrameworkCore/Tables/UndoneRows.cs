using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The entities whose saved changes a rollback has undone in the database.</summary>
/// <remarks>
/// EF Core still treats those changes as stored, so a method that repeats such a change writes nothing. A deleted entity is detached, and
/// its parents stay unchanged, so a deletion counts for all entities that the context tracks.
/// </remarks>
internal sealed class UndoneRows(DbContext context)
{
    private readonly List<object> _saved = []; // since the first savepoint
    private readonly HashSet<object> _undone = new(ReferenceEqualityComparer.Instance);
    private int _deletions; // that are saved, and not rolled back
    private bool _hasSaveFailed; // the application then detaches entities that were not deleted
    private bool _isWatching;

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    public Action Mark()
    {
        if (!_isWatching) // EF Core removes the handlers when a context returns to its pool
        {
            _isWatching = true;
            context.ChangeTracker.StateChanged += OnStateChanged;
            context.SavingChanges += (_, _) => _hasSaveFailed = false;
            context.SaveChangesFailed += (_, _) => _hasSaveFailed = true;
            context.ChangeTracker.Tracked += (_, tracked) => _undone.Remove(tracked.Entry.Entity);
        }

        var (count, deletions) = (_saved.Count, _deletions);
        return () =>
        {
            if (_deletions > deletions)
            {
                _deletions = deletions;
                _undone.UnionWith(EntitySnapshot.GetEntries(context).Select(entry => entry.Entity));
            }

            _undone.UnionWith(_saved[count..]);
            _saved.RemoveRange(count, _saved.Count - count);
        };
    }

    /// <summary>Returns such an entity that the context still tracks; null if there is none.</summary>
    public EntityEntry? FindTracked() =>
        _undone.Count == 0 ? null : EntitySnapshot.GetEntries(context).FirstOrDefault(entry => _undone.Contains(entry.Entity));

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Added or EntityState.Modified, NewState: EntityState.Unchanged })
        {
            _saved.Add(change.Entry.Entity);
        }
        else if (!_hasSaveFailed && change is { OldState: EntityState.Deleted, NewState: EntityState.Detached })
        {
            _deletions++;
        }
        else if (change.NewState == EntityState.Added) // the next save inserts all values again
        {
            _undone.Remove(change.Entry.Entity);
        }
    }
}
