using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The entities that a context tracked when its transaction was rolled back.</summary>
/// <remarks>
/// EF Core keeps their changes, so that the application can save again. Mesh's final save must not store those changes, or publish their
/// domain events. Navigations and events cannot be undone one by one, so all of these entities are detached, or none.
/// </remarks>
internal sealed class RolledBackChanges(DbContext context)
{
    private readonly Dictionary<object, EntitySnapshot> _rolledBack = new(ReferenceEqualityComparer.Instance);
    private HashSet<object> _changedEarlier = []; // unsaved when the savepoint of the latest rollback was created
    private HashSet<object>? _saved; // tracked after the latest save; null before the first savepoint
    private HashSet<object>? _savedWithLoss; // the same, if a rollback has undone changes from before its savepoint
    private bool _hasRolledBackTransaction; // a rollback to a named savepoint covers only the changed entities

    /// <summary>Whether a rollback has undone changes from before its savepoint, and the method has not cleared the tracker.</summary>
    public bool HasLostEarlierChanges =>
        _savedWithLoss is { } saved && (saved.Count == 0 || GetEntries().Any(entry => saved.Contains(entry.Entity)));

    /// <inheritdoc cref="MethodTransactions.Mark"/>
    public Action<bool> Mark(bool isTransaction)
    {
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handler when a context returns to its pool
        var changes = EntitySnapshot.GetChanges(context);
        var unsaved = EntitySnapshot.TakeAll(isTransaction ? [] : changes);
        var earlier = changes.FindAll(entry => _changedEarlier.Contains(entry.Entity) || HasOtherChange(entry));
        var (savedBefore, hadLoss) = (_saved ??= [], _savedWithLoss is not null);
        return hasLostMessages =>
        {
            var hasSaved = _saved != savedBefore;
            if (hasLostMessages || (hasSaved && earlier.Exists(WasSaved)))
            {
                _savedWithLoss = hadLoss && _savedWithLoss is { Count: 0 } ? _savedWithLoss : _saved;
            }
            else if (!hadLoss)
            {
                _savedWithLoss = null; // this rollback covers what an inner rollback has lost
            }

            _changedEarlier = ToSet(hasSaved ? [] : earlier);
            _hasRolledBackTransaction |= isTransaction;
            var covered = isTransaction ? GetEntries() : EntitySnapshot.GetChanges(context);
            foreach (var entry in covered.Where(entry => !EntitySnapshot.Matches(unsaved, entry)))
            {
                _rolledBack[entry.Entity] = new(entry);
            }
        };
    }

    /// <summary>Called after a save, which has stored the changes.</summary>
    public void Forget()
    {
        _rolledBack.Clear();
        _changedEarlier.Clear();
        _hasRolledBackTransaction = false;
        _saved = _saved is null ? null : ToSet(GetEntries());
    }

    /// <summary>Detaches the entities. Returns false if the context also has changes from before or after the transaction.</summary>
    public bool TryDiscard()
    {
        var entries = _rolledBack.Count == 0 ? [] : GetEntries().ToList();
        if (!entries.Exists(entry => _rolledBack.ContainsKey(entry.Entity) && (_hasRolledBackTransaction || IsChanged(entry))))
        {
            return true;
        }

        if (entries.Exists(entry => _changedEarlier.Contains(entry.Entity) || HasOtherChange(entry)))
        {
            return false;
        }

        context.ChangeTracker.Tracked -= OnTracked;

        // An entity that was loaded later can have domain events, so it stays. Its navigations can bring a detached entity back.
        entries.FindAll(entry => _rolledBack.ContainsKey(entry.Entity)).ForEach(entry => entry.State = EntityState.Detached);
        return GetEntries().All(entry => entry.State == EntityState.Unchanged && !_rolledBack.ContainsKey(entry.Entity));
    }

    private static HashSet<object> ToSet(IEnumerable<EntityEntry> entries) =>
        new(entries.Select(entry => entry.Entity), ReferenceEqualityComparer.Instance);

    private static bool IsChanged(EntityEntry entry) => entry.State != EntityState.Unchanged;

    /// <summary>An entity that the application has detached and attached again no longer belongs to an earlier transaction.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        _rolledBack.Remove(tracked.Entry.Entity);
        _changedEarlier.Remove(tracked.Entry.Entity);
        _savedWithLoss = _savedWithLoss?.Contains(tracked.Entry.Entity) == true ? null : _savedWithLoss;
    }

    /// <summary>An entry keeps its state after <see cref="ChangeTracker.Clear"/>, so a cleared change does not count.</summary>
    private bool WasSaved(EntityEntry entry) =>
        entry.State is EntityState.Unchanged or EntityState.Detached || _saved!.Contains(entry.Entity);

    private bool HasOtherChange(EntityEntry entry) => IsChanged(entry) && !EntitySnapshot.Matches(_rolledBack, entry);

    private IEnumerable<EntityEntry> GetEntries() => EntitySnapshot.GetEntries(context);
}
