using System.Collections;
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
    private readonly (IProperty Property, object? Value)[] _elements = CopyElements(entry.CurrentValues);

    /// <summary>Returns the application's entities.</summary>
    public static IEnumerable<EntityEntry> GetEntries(DbContext context) =>
        context.ChangeTracker.Entries().Where(entry => entry.Metadata.Name != MessageEntity);

    /// <summary>Returns the application's entities that the next save would write.</summary>
    public static List<EntityEntry> GetChanges(DbContext context) =>
        [.. GetEntries(context).Where(entry => entry.State != EntityState.Unchanged)];

    public bool Matches(EntityEntry later) => HasSameStateAndElements(later)
        && _values.All(value => value.Key.GetValueComparer().Equals(later.CurrentValues[value.Key], value.Value));

    private static Dictionary<IProperty, object?> Copy(PropertyValues values) =>
        values.Properties.ToDictionary(property => property, property => property.GetValueComparer().Snapshot(values[property]));

    /// <summary>Returns the values in complex collections, which <see cref="PropertyValues.Properties"/> omits.</summary>
    private static (IProperty Property, object? Value)[] CopyElements(PropertyValues values) =>
        [.. values.ComplexCollectionProperties.SelectMany(collection => CopyComplex(collection, values[collection]))];

    private static IEnumerable<(IProperty Property, object? Value)> CopyComplex(IComplexProperty complex, object? value) =>
        (complex.IsCollection && value is IEnumerable elements ? elements : new[] { value }).OfType<object>().SelectMany(
            one => complex.ComplexType.GetProperties()
                .Where(property => !property.IsShadowProperty())
                .Select(property => (property, property.GetValueComparer().Snapshot(property.GetGetter().GetClrValue(one))))
                .Concat(complex.ComplexType.GetComplexProperties().SelectMany(
                    inner => CopyComplex(inner, inner.GetGetter().GetClrValue(one)))));

    private bool HasSameStateAndElements(EntityEntry later) => later.State == _state
        && CopyElements(later.CurrentValues) is var elements && elements.Length == _elements.Length
        && _elements.Zip(elements).All(pair => pair.First.Property == pair.Second.Property
            && pair.First.Property.GetValueComparer().Equals(pair.First.Value, pair.Second.Value));
}
