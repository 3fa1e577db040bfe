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

    public bool Matches(EntityEntry later) => later.State == _state && !GetDifferences(later).Any();

    /// <summary>Like <see cref="Matches"/>, but allows what each save can renew: a timestamp, and a concurrency stamp.</summary>
    public bool IsRepeatedBy(EntityEntry later) => later.State == _state && GetDifferences(later).All(
        property => IsLaterTimestamp(property, later) || (property.IsConcurrencyToken && _values[property] is Guid));

    private static Dictionary<IProperty, object?> Copy(PropertyValues values) =>
        values.Properties.ToDictionary(property => property, property => property.GetValueComparer().Snapshot(values[property]));

    private bool IsLaterTimestamp(IProperty property, EntityEntry later) =>
        property.GetRelationalTypeMapping().StoreType.StartsWith("timestamp", StringComparison.Ordinal)
        && _values[property] is IComparable earlier && earlier.CompareTo(later.CurrentValues[property]) < 0;

    private IEnumerable<IProperty> GetDifferences(EntityEntry later) =>
        _values.Keys.Where(property => !property.GetValueComparer().Equals(later.CurrentValues[property], _values[property]));
}
