using System.Runtime.CompilerServices;
using System.Transactions;
using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The entities whose saved changes a rollback has undone outside a key. <see cref="UndoneRows"/> has those of a key's method.</summary>
/// <remarks>
/// EF Core still treats those changes as stored, so a retry that repeats a change and its send would store only the message. A deleted
/// entity is detached, and its parents stay unchanged, so a deletion counts for all entities that the context tracks.
/// </remarks>
internal sealed class StaleEntities
{
    private readonly List<object> _accepted = []; // by the running save
    private readonly Dictionary<ObservedTransaction, List<Save>> _undecided = [];
    private ConditionalWeakTable<object, Save>? _saveByEntity; // weak, because EF Core does not report ChangeTracker.Clear()
    private ObservedTransaction? _savingIn;
    private int _saves;
    private bool _hasDeleted; // in the running save
    private bool _hasUndoneSaves;

    /// <summary>Called before each save. The transaction is null unless Mesh will learn whether it commits.</summary>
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

        (_savingIn, _hasDeleted) = (current, false);
        _accepted.Clear();
        if (current is not null)
        {
            current.WatchScope();
            context.ChangeTracker.StateChanged -= OnStateChanged;
            context.ChangeTracker.StateChanged += OnStateChanged; // EF Core removes the handlers when a context returns to its pool
            context.ChangeTracker.Tracked -= OnTracked;
            context.ChangeTracker.Tracked += OnTracked;
        }
    }

    public void OnSaved(DbContext context)
    {
        _saves++;
        if (_hasDeleted)
        {
            _accepted.AddRange(EntitySnapshot.GetEntries(context).Select(entry => entry.Entity));
        }

        if (_savingIn is not null && _accepted.Count > 0)
        {
            var save = new Save(_saves);
            _undecided.TryAdd(_savingIn, []);
            _undecided[_savingIn].Add(save);
            foreach (var entity in _accepted.Where(entity => !IsStale(entity)))
            {
                (_saveByEntity ??= []).AddOrUpdate(entity, save);
            }
        }

        _accepted.Clear();
        (_savingIn, _hasDeleted) = (null, false);
    }

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    public Action Mark()
    {
        var saves = _saves;
        return () => Undo(_undecided.Values.SelectMany(all => all).Where(save => save.Number > saves));
    }

    /// <summary>Returns a stale entity that the context still tracks; null if there is none.</summary>
    public EntityEntry? FindTracked(DbContext context) =>
        _hasUndoneSaves ? EntitySnapshot.GetEntries(context).FirstOrDefault(entry => IsStale(entry.Entity)) : null;

    private bool IsStale(object entity) => _saveByEntity is not null && _saveByEntity.TryGetValue(entity, out var save) && save.IsUndone;

    private void Undo(IEnumerable<Save> saves)
    {
        foreach (var save in saves)
        {
            (save.IsUndone, _hasUndoneSaves) = (true, true);
        }
    }

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (_savingIn is not null && change is { OldState: EntityState.Added or EntityState.Modified, NewState: EntityState.Unchanged })
        {
            _accepted.Add(change.Entry.Entity);
        }
        else if (_savingIn is not null && change is { OldState: EntityState.Deleted, NewState: EntityState.Detached })
        {
            _hasDeleted = true;
        }
        else if (change.NewState == EntityState.Added) // the next save inserts all values again
        {
            Forget(change.Entry.Entity);
        }
    }

    /// <summary>An entity that the application attaches again begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => Forget(tracked.Entry.Entity);

    private void Forget(object entity) => _saveByEntity?.Remove(entity);

    /// <summary>One save in a transaction. Its entities share this object, so a long transaction adds no work to a later save.</summary>
    private sealed class Save(int number)
    {
        public int Number => number;

        public bool IsUndone { get; set; }
    }
}
