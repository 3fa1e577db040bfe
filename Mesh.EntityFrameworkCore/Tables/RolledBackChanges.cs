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
    /// <summary>The entity of the outbox, which discards its own rows.</summary>
    public const string MessageEntity = "MeshOutboxMessage";

    private readonly Dictionary<object, (EntityState State, PropertyValues Values)> _rolledBack = new(ReferenceEqualityComparer.Instance);
    private bool _hadEarlierChanges;

    public void OnBegun() => _hadEarlierChanges |= GetEntries().Any(HasOtherChange);

    public void OnRolledBack()
    {
        foreach (var entry in GetEntries())
        {
            _rolledBack[entry.Entity] = (entry.State, entry.CurrentValues.Clone());
        }
    }

    /// <summary>Called after a save, which has stored the changes.</summary>
    public void Forget()
    {
        _rolledBack.Clear();
        _hadEarlierChanges = false;
    }

    /// <summary>Detaches the entities. Returns false if the context also has changes from before or after the transaction.</summary>
    public bool TryDiscard()
    {
        var entries = _rolledBack.Count == 0 ? [] : GetEntries().ToList();
        if (!entries.Exists(entry => _rolledBack.ContainsKey(entry.Entity)))
        {
            return true;
        }

        if (_hadEarlierChanges || entries.Exists(HasOtherChange))
        {
            return false;
        }

        // An entity that was loaded later can have domain events, so it stays. Its navigations can bring a detached entity back.
        entries.FindAll(entry => _rolledBack.ContainsKey(entry.Entity)).ForEach(entry => entry.State = EntityState.Detached);
        return GetEntries().All(entry => entry.State == EntityState.Unchanged && !_rolledBack.ContainsKey(entry.Entity));
    }

    private bool HasOtherChange(EntityEntry entry) => entry.State != EntityState.Unchanged
        && (!_rolledBack.TryGetValue(entry.Entity, out var known)
            || entry.State != known.State
            || known.Values.Properties.Any(one => !one.GetValueComparer().Equals(entry.CurrentValues[one], known.Values[one])));

    private IEnumerable<EntityEntry> GetEntries() => context.ChangeTracker.Entries().Where(entry => entry.Metadata.Name != MessageEntity);
}
