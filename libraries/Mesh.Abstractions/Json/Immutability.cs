using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;

namespace Mesh.TypedServices;

/// <summary>Decides whether nothing that an object of a type refers to can change, so that requests can share it.</summary>
internal static class Immutability
{
    private static readonly FrozenSet<Type> Values = new[]
    {
        typeof(string), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly),
        typeof(TimeSpan), typeof(Uri), typeof(Version), typeof(Int128), typeof(UInt128), typeof(Half),
    }.ToFrozenSet();

    private static readonly FrozenSet<Type> Collections = new[]
    {
        typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ImmutableDictionary<,>), typeof(ImmutableSortedDictionary<,>),
        typeof(ImmutableHashSet<>), typeof(ImmutableSortedSet<>), typeof(ImmutableQueue<>), typeof(KeyValuePair<,>), typeof(Nullable<>),
    }.ToFrozenSet();

    public static bool Of(Type type) => Of(type, []);

    /// <param name="type">The type.</param>
    /// <param name="assumed">Types that contain this one: they are immutable unless something else in them is not.</param>
    private static bool Of(Type type, HashSet<Type> assumed)
    {
        if (type.IsPrimitive || type.IsEnum || Values.Contains(type) || !assumed.Add(type))
        {
            return true;
        }

        if (type.IsGenericType && Collections.Contains(type.GetGenericTypeDefinition()))
        {
            return type.GenericTypeArguments.All(part => Of(part, assumed));
        }

        // An object of a type that isn't sealed may be of a derived one, which can have anything.
        return type.IsSealed && !type.IsArray && !IsOfFramework(type)
            && FieldsOf(type).All(field => field.IsInitOnly && Of(field.FieldType, assumed));
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type)
    {
        for (; type is not null && type != typeof(object); type = type.BaseType)
        {
            foreach (var field in type.GetFields(
                BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                yield return field;
            }
        }
    }

    /// <summary>Framework types may have mutable internals.</summary>
    private static bool IsOfFramework(Type type) => type.Assembly.GetName().Name is { } name
        && (name == "System.Private.CoreLib" || name.StartsWith("System.", StringComparison.Ordinal));
}
