using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The unsaved changes that a context had when its transaction was rolled back.</summary>
/// <remarks>EF Core keeps them, so that the application can save again. Mesh's final save must not store them.</remarks>
internal sealed class RolledBackChanges(DbContext context)
{
    private readonly Dictionary<object, (EntityState State, PropertyValues Values)> _changes = new(ReferenceEqualityComparer.Instance);
    private bool _hasRolledBack;

    /// <summary>Returns the entities that the next save would write.</summary>
    public HashSet<object> FindPending() => new(GetPending().Select(entry => entry.Entity), ReferenceEqualityComparer.Instance);

    /// <param name="except">The entities that were already changed when the transaction began.</param>
    public void Record(HashSet<object> except)
    {
        _hasRolledBack = true;
        foreach (var entry in GetPending().Where(entry => !except.Contains(entry.Entity) || _changes.ContainsKey(entry.Entity)))
        {
            _changes[entry.Entity] = (entry.State, entry.CurrentValues.Clone());
        }
    }

    /// <summary>Called after a save, which has stored the changes.</summary>
    public void Forget()
    {
        _hasRolledBack = false;
        _changes.Clear();
    }

    /// <summary>Discards the changes, except those that the method has made since. Returns whether there was a rollback.</summary>
    public bool Discard()
    {
        if (!_hasRolledBack)
        {
            return false;
        }

        foreach (var entry in GetPending().ToList())
        {
            if (!_changes.TryGetValue(entry.Entity, out var change) || entry.State != change.State)
            {
                continue;
            }

            var (state, values) = change;
            var changedSince = values.Properties
                .Select(property => (Entry: entry.Property(property), Value: entry.CurrentValues[property]))
                .Where(one => !one.Entry.Metadata.GetValueComparer().Equals(one.Value, values[one.Entry.Metadata]))
                .ToList();
            if (state != EntityState.Added)
            {
                entry.CurrentValues.SetValues(entry.OriginalValues);
                entry.State = EntityState.Unchanged;
                changedSince.ForEach(one => one.Entry.CurrentValue = one.Value);
            }
            else if (changedSince.TrueForAll(one => one.Entry.Metadata.IsKey() || one.Entry.Metadata.IsForeignKey()))
            {
                entry.State = EntityState.Detached;
            }
        }

        return true;
    }

    private IEnumerable<EntityEntry> GetPending() => context.ChangeTracker.Entries().Where(entry => entry.State != EntityState.Unchanged);
}
