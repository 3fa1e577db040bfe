using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The unsaved changes that a context had when its transaction was rolled back.</summary>
/// <remarks>EF Core keeps them, so that the application can save again. Mesh's final save must not store them.</remarks>
internal sealed class RolledBackChanges(DbContext context)
{
    private readonly Dictionary<object, (Snapshot? Before, Snapshot RolledBack)> _changes = new(ReferenceEqualityComparer.Instance);
    private Dictionary<object, Snapshot> _atBegin = [];
    private bool _hasRolledBack;

    /// <summary>Notes the changes that precede a transaction, and so outlast its rollback.</summary>
    public void OnBegun() => _atBegin = GetPending().ToDictionary(entry => entry.Entity, TakeSnapshot, _changes.Comparer);

    public void OnRolledBack()
    {
        _hasRolledBack = true;
        foreach (var entry in GetPending())
        {
            var before = _changes.TryGetValue(entry.Entity, out var earlier) ? earlier.Before : _atBegin.GetValueOrDefault(entry.Entity);
            _changes[entry.Entity] = (before, TakeSnapshot(entry));
        }
    }

    /// <summary>Called after a save, which has stored the changes.</summary>
    public void Forget()
    {
        _hasRolledBack = false;
        _changes.Clear();
        _atBegin.Clear();
    }

    /// <summary>Discards the changes, except those that the method has made since. Returns whether there was a rollback.</summary>
    public bool Discard()
    {
        if (!_hasRolledBack)
        {
            return false;
        }

        var cascades = context.ChangeTracker.CascadeDeleteTiming;
        var pending = GetPending().ToList();
        context.ChangeTracker.CascadeDeleteTiming = CascadeTiming.Never; // detaching an entity must not detach the rows that refer to it
        try
        {
            foreach (var entry in pending)
            {
                if (_changes.TryGetValue(entry.Entity, out var change) && entry.State == change.RolledBack.State)
                {
                    Restore(entry, change.Before, change.RolledBack.Values);
                }
            }
        }
        finally
        {
            context.ChangeTracker.CascadeDeleteTiming = cascades;
        }

        return true;
    }

    private static Snapshot TakeSnapshot(EntityEntry entry) => new(entry.State, entry.CurrentValues.Clone());

    private static void Restore(EntityEntry entry, Snapshot? before, PropertyValues rolledBack)
    {
        var changedSince = rolledBack.Properties
            .Select(property => (Property: property, Value: entry.CurrentValues[property]))
            .Where(one => !one.Property.IsKey() && !one.Property.GetValueComparer().Equals(one.Value, rolledBack[one.Property]))
            .ToList();
        if (before is null && changedSince.Count == 0 && (entry.State == EntityState.Added || !entry.Metadata.IsOwned()))
        {
            entry.State = EntityState.Detached; // an override of SaveChanges must not publish the entity's domain events
            return;
        }

        if (before is null && entry.State == EntityState.Added)
        {
            return; // the method has corrected the row
        }

        foreach (var property in rolledBack.Properties.Where(property => !property.IsKey()))
        {
            var value = (before?.Values ?? entry.OriginalValues)[property];
            if (!property.GetValueComparer().Equals(value, entry.CurrentValues[property]))
            {
                entry.CurrentValues[property] = value;
            }
        }

        if (entry.State != before?.State)
        {
            entry.State = before?.State ?? EntityState.Unchanged;
        }

        changedSince.ForEach(one => entry.CurrentValues[one.Property] = one.Value);
    }

    private IEnumerable<EntityEntry> GetPending() => context.ChangeTracker.Entries().Where(entry => entry.State != EntityState.Unchanged);

    private sealed record Snapshot(EntityState State, PropertyValues Values);
}
