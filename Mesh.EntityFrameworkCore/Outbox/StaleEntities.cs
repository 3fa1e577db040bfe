using System.Transactions;
using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The entities whose saved changes a rollback has undone outside a key. <see cref="UndoneRows"/> has those of a key's method.</summary>
/// <remarks>EF Core still treats those changes as stored, so a retry that repeats a change and its send would store only the message.</remarks>
internal sealed class StaleEntities
{
    private readonly List<object> _accepted = []; // by the running save
    private readonly Dictionary<object, (ObservedTransaction Transaction, int Save)> _undecided = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _stale = new(ReferenceEqualityComparer.Instance);
    private ObservedTransaction? _savingIn;
    private int _saves;

    /// <summary>Called before each save. The transaction is null unless Mesh will learn whether it commits.</summary>
    public void OnSaving(DbContext context, ObservedTransaction? current)
    {
        foreach (var (entity, (transaction, _)) in _undecided)
        {
            var hasEnded = transaction.Identity is Transaction ? transaction.HasEnded : transaction != current;
            if (hasEnded && _undecided.Remove(entity) && !transaction.IsCommitted)
            {
                _stale.Add(entity);
            }
        }

        _savingIn = current;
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

    public void OnSaved()
    {
        _saves++;
        _accepted.ForEach(entity => _undecided[entity] = (_savingIn!, _saves));
        _accepted.Clear();
        _savingIn = null;
    }

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    public Action Mark()
    {
        var saves = _saves;
        return () => _stale.UnionWith(_undecided.Where(saved => saved.Value.Save > saves).Select(saved => saved.Key));
    }

    /// <summary>Returns a stale entity that the context still tracks; null if there is none.</summary>
    public EntityEntry? FindTracked(DbContext context) =>
        _stale.Count == 0 ? null : EntitySnapshot.GetEntries(context).FirstOrDefault(entry => _stale.Contains(entry.Entity));

    private void OnStateChanged(object? sender, EntityStateChangedEventArgs change)
    {
        if (_savingIn is not null && change is { OldState: EntityState.Added or EntityState.Modified, NewState: EntityState.Unchanged })
        {
            _accepted.Add(change.Entry.Entity);
        }
        else if (change.NewState == EntityState.Added) // the next save inserts all values again
        {
            Forget(change.Entry.Entity);
        }
    }

    /// <summary>An entity that the application attaches again begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => Forget(tracked.Entry.Entity);

    private void Forget(object entity)
    {
        _undecided.Remove(entity);
        _stale.Remove(entity);
    }
}
