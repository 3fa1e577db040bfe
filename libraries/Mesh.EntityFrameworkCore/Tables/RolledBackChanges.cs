using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The entities that a rollback has left in the context of a key's method, until the method saves them or clears the context.</summary>
/// <remarks>EF Core keeps their unsaved changes. Mesh's final save must not store those changes, or publish their domain events.</remarks>
internal sealed class RolledBackChanges(DbContext context)
{
    private readonly HashSet<object> _rolledBack = new(ReferenceEqualityComparer.Instance);

    public void Add(IEnumerable<EntityEntry> entries)
    {
        _rolledBack.UnionWith(entries.Select(entry => entry.Entity));
        context.ChangeTracker.Tracked -= OnTracked;
        context.ChangeTracker.Tracked += OnTracked; // EF Core removes the handler when a context returns to its pool
    }

    /// <summary>Called after a save, which has stored the changes.</summary>
    public void Forget() => _rolledBack.Clear();

    /// <summary>Detaches the entities if the context has no changes. Returns a change that prevents this; null if there is none.</summary>
    public EntityEntry? Discard()
    {
        var entries = _rolledBack.Count == 0
            ? []
            : ApplicationEntities.GetEntries(context).Where(entry => _rolledBack.Contains(entry.Entity)).ToList();
        if (entries.Count == 0)
        {
            return null;
        }

        if (ApplicationEntities.GetChanges(context) is [var change, ..])
        {
            return change;
        }

        // An entity that was loaded later can have domain events, so it stays. Its navigations can bring a detached entity back.
        entries.ForEach(entry => entry.State = EntityState.Detached);
        return ApplicationEntities.GetChanges(context).FirstOrDefault();
    }

    /// <summary>An entity that the application attaches again begins a new attempt.</summary>
    private void OnTracked(object? sender, EntityTrackedEventArgs tracked) => _rolledBack.Remove(tracked.Entry.Entity);
}
