using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>An entity's state and values. <see cref="PropertyValues.Clone"/> would share a mutable value, such as a list.</summary>
internal sealed class EntitySnapshot(EntityEntry entry)
{
    /// <summary>The entity of the outbox, which discards its own rows.</summary>
    public const string MessageEntity = "MeshOutboxMessage";

    private readonly EntityState _state = entry.State;
    private readonly Dictionary<IProperty, object?> _values = Copy(entry.CurrentValues);

    /// <summary>Returns the application's entities.</summary>
    public static IEnumerable<EntityEntry> GetEntries(DbContext context) =>
        context.ChangeTracker.Entries().Where(entry => entry.Metadata.Name != MessageEntity);

    /// <summary>Returns the application's entities that the next save would write.</summary>
    public static List<EntityEntry> GetChanges(DbContext context) =>
        [.. GetEntries(context).Where(entry => entry.State != EntityState.Unchanged)];

    public static Dictionary<object, EntitySnapshot> TakeAll(IEnumerable<EntityEntry> entries) =>
        new(entries.Select(entry => KeyValuePair.Create(entry.Entity, new EntitySnapshot(entry))), ReferenceEqualityComparer.Instance);

    public static bool Matches(Dictionary<object, EntitySnapshot> snapshots, EntityEntry entry) =>
        snapshots.TryGetValue(entry.Entity, out var snapshot) && entry.State == snapshot._state
        && snapshot._values.All(pair => pair.Key.GetValueComparer().Equals(entry.CurrentValues[pair.Key], pair.Value));

    private static Dictionary<IProperty, object?> Copy(PropertyValues values) =>
        values.Properties.ToDictionary(property => property, property => property.GetValueComparer().Snapshot(values[property]));
}
