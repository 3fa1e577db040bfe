using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The entities whose saved changes a rollback has undone.</summary>
/// <remarks>
/// EF Core still treats those changes as stored, so a retry that repeats a change and its send would store only the message. A deleted
/// entity is detached, and its parents stay unchanged, so a deletion counts for all entities that the context tracks.
/// </remarks>
internal sealed class StaleEntities
{
    private readonly Dictionary<ObservedTransaction, List<Save>> _undecided = [];
    private ConditionalWeakTable<object, Save>? _saveByEntity; // weak, because EF Core does not report ChangeTracker.Clear()
    private Save? _unaccepted; // the running save, or an earlier one that waits for AcceptAllChanges
    private readonly List<object> _trackedAtSave = []; // empty unless a deletion of that save can still be accepted
    private int _saves;
    private bool _hasDeleted; // since the last save has ended
    private bool _hasUndoneSaves;

    /// <summary>Called before each save. The transaction is null unless a rollback can undo the save.</summary>
    public void OnSaving(DbContext context, ObservedTransaction? current)
    {
        foreach (var (transaction, saves) in _undecided)
        {
            var hasEnded = transaction.Identity is Transaction ? transaction.HasEnded : transaction != current;
            if (hasEnded && _undecided.Remove(transaction) && !transaction.IsCommitted)
            {
                Undo(saves);
            }
        }

        EndSave();
        if (current is null)
        {
            return;
        }

        _unaccepted = new(++_saves);
        _undecided.TryAdd(current, []);
        _undecided[current].Add(_unaccepted);
        current.WatchScope();
        if (_saveByEntity is null) // EF Core removes the handlers when a context returns to its pool
        {
            _saveByEntity = [];
            context.ChangeTracker.StateChanged += OnStateChanged;
            context.ChangeTracker.Tracked += (_, tracked) => _saveByEntity.Remove(tracked.Entry.Entity); // a new attempt begins
            context.SavedChanges += (_, saved) => OnSaved(context, saved.AcceptAllChangesOnSuccess);
            context.SaveChangesFailed += (_, _) => EndSave();
        }
    }

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    public Action Mark()
    {
        var saves = _saves;
        return () => Undo(_undecided.Values.SelectMany(all => all).Where(save => save.Number > saves));
    }

    /// <summary>Returns a stale entity that the context still tracks; null if there is none.</summary>
    public EntityEntry? FindTracked(DbContext context) =>
        _hasUndoneSaves ? ApplicationEntities.GetEntries(context).FirstOrDefault(entry => IsStale(entry.Entity)) : null;

    private bool IsStale(object entity) => _saveByEntity is not null && _saveByEntity.TryGetValue(entity, out var save) && save.IsUndone;

    private void Undo(IEnumerable<Save> saves)
    {
        foreach (var save in saves)
        {
            (save.IsUndone, _hasUndoneSaves) = (true, true);
        }
    }

    private void OnSaved(DbContext context, bool isAccepted)
    {
        if (_unaccepted is not null && (_hasDeleted || !isAccepted))
        {
            _trackedAtSave.AddRange(ApplicationEntities.GetEntries(context).Select(entry => entry.Entity));
        }

        if (isAccepted)
        {
            _trackedAtSave.ForEach(Add);
            EndSave();
        }

        _hasDeleted = false;
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is { OldState: EntityState.Added or EntityState.Modified, NewState: EntityState.Unchanged })
        {
            Add(change.Entry.Entity);
        }
        else if (_unaccepted is not null && change is { OldState: EntityState.Deleted, NewState: EntityState.Detached })
        {
            _trackedAtSave.ForEach(Add);
            _trackedAtSave.Clear();
            _hasDeleted = true;
        }
        else if (change.NewState == EntityState.Added) // the next save inserts all values again
        {
            _saveByEntity!.Remove(change.Entry.Entity);
        }
    }

    private void Add(object entity)
    {
        if (_unaccepted is not null && !IsStale(entity))
        {
            _saveByEntity!.AddOrUpdate(entity, _unaccepted);
        }
    }

    private void EndSave()
    {
        _unaccepted = null;
        _trackedAtSave.Clear();
    }

    /// <summary>One save in a transaction. Its entities share this object, so a long transaction adds no work to a later save.</summary>
    private sealed class Save(int number)
    {
        public int Number => number;

        public bool IsUndone { get; set; }
    }
}
