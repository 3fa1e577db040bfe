using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Reads and compares the comparers of .NET's sets and dictionaries. Null stands for the default equality. Thread-safe.</summary>
internal static class CollectionComparers
{
    private static readonly Type[] Sets = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>)];

    /// <summary>LINQ's <c>Contains</c> uses the comparer of a set behind these types.</summary>
    private static readonly Type[] Sequences = [typeof(ICollection<>), typeof(IReadOnlyCollection<>), typeof(IEnumerable<>)];

    /// <summary>These types load their items in the stored order, and nothing can be added to them.</summary>
    private static readonly Type[] ReadOnlyViews = [typeof(IReadOnlyDictionary<,>), typeof(IReadOnlyCollection<>), typeof(IEnumerable<>)];

    private static readonly ConcurrentDictionary<Type, Func<object, object?>> Readers = new();

    /// <summary>Stands for the default comparer of a sorted collection.</summary>
    public static object DefaultOrder { get; } = new();

    /// <summary>Whether code that uses a declared type can depend on a comparer. A list only promises its items.</summary>
    public static bool AreUsedBy(JsonTypeInfo declared) => declared.Kind switch
    {
        JsonTypeInfoKind.Dictionary => true,
        JsonTypeInfoKind.Enumerable => Sequences.Contains(GetDefinition(declared.Type))
            || declared.Type.GetInterfaces().Append(declared.Type).Any(type => Sets.Contains(GetDefinition(type))),
        _ => false,
    };

    /// <summary>Returns the comparer of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="declared">Its declared type. A read-only interface needs no comparer to keep the default or the ordinal order.</param>
    public static object? Find(object collection, Type declared)
    {
        var comparer = Read(collection);
        var onlySorts = comparer == DefaultOrder || comparer == (object)StringComparer.Ordinal;
        return onlySorts && ReadOnlyViews.Contains(GetDefinition(declared)) ? null : comparer;
    }

    /// <summary>Each object can create its own comparer, so the class decides. Only string comparers share a class and differ in options.</summary>
    public static bool AreSame(object? first, object? second) =>
        Equals(first, second) || (first is not (null or StringComparer) && first.GetType() == second?.GetType());

    private static object? Read(object collection) => Readers.GetOrAdd(collection.GetType(), CreateReader)(collection);

    private static Func<object, object?> CreateReader(Type collection)
    {
        var framework = collection;
        while (!JsonMembers.IsOfFramework(framework))
        {
            framework = framework.BaseType!;
        }

        // ReadOnlyDictionary and ReadOnlySet give their derived classes the collection that they wrap.
        const BindingFlags Protected = BindingFlags.NonPublic | BindingFlags.Instance;
        if ((framework.GetProperty("Dictionary", Protected) ?? framework.GetProperty("Set", Protected)) is { GetMethod.IsFamily: true } wrapped)
        {
            return wrapper => wrapped.GetValue(wrapper) is { } inner ? Read(inner) : null;
        }

        if ((framework.GetProperty("Comparer") ?? framework.GetProperty("KeyComparer")) is not { PropertyType.GenericTypeArguments: [var key] } property)
        {
            return static _ => null;
        }

        var isOrder = GetDefinition(property.PropertyType) == typeof(IComparer<>);
        var standard = (isOrder ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(key).GetProperty("Default")!.GetValue(null);
        return value =>
        {
            var comparer = property.GetValue(value);
            if (isOrder)
            {
                return comparer == standard ? DefaultOrder : comparer;
            }

            return comparer == standard || comparer == (object)StringComparer.Ordinal || comparer is IOrdinalComparer ? null : comparer;
        };
    }

    private static Type? GetDefinition(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : null;
}
