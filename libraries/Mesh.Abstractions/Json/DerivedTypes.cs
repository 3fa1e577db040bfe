using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// Detects objects of derived types where the JSON contract declares only their base: they would be deserialized as that base, without
/// their own members. Those in the base's assembly are found at startup; any other is refused when it is serialized.
/// </summary>
internal static class DerivedTypes
{
    /// <summary>Lets the serializer refuse such objects. It costs a comparison for each object whose type is not sealed.</summary>
    /// <param name="type">The serializer's metadata of a type; not in use yet.</param>
    public static void Guard(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object || type.Type.IsSealed)
        {
            return;
        }

        switch (type.PolymorphismOptions)
        {
            case { UnknownDerivedTypeHandling: JsonUnknownDerivedTypeHandling.FailSerialization } named:
                // Falls back, so that the check below throws instead of the serializer.
                named.UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType;
                break;
            case not null:
                return; // the application has chosen to fall back to the base
        }

        var next = type.OnSerializing;
        type.OnSerializing = value =>
        {
            if (value.GetType() != type.Type)
            {
                ThrowIfLost(value.GetType(), type.Type);
            }

            next?.Invoke(value);
        };
    }

    /// <summary>Returns the concrete types of a base's assembly that derive from it.</summary>
    public static IEnumerable<Type> Of(Type declared) => TypesOf(declared.Assembly)
        .Where(one => !one.IsAbstract && one != declared)
        .Select(one => one.ContainsGenericParameters ? Close(one, declared) : one)
        .OfType<Type>()
        .Where(one => one != declared && (one.ContainsGenericParameters || one.IsAssignableTo(declared)));

    /// <summary>Returns why an object of a derived type can't travel, and what to do.</summary>
    public static string FaultOf(Type derived, Type declared)
    {
        var (name, known) = (TypeNames.Of(derived), TypeNames.Of(declared));
        var sharesArguments = derived.GenericTypeArguments is [_, ..] own && own.SequenceEqual(declared.GenericTypeArguments);
        var listed = sharesArguments ? $"{name.Split('<')[0]}<{new string(',', derived.GenericTypeArguments.Length - 1)}>" : name;
        return $"{name} would be deserialized as {known}, and would lose its own members. Add [JsonDerivedType(typeof({listed}), \"name\")] "
            + $"to {known}, or "
            + (declared.IsGenericType || derived.IsGenericType
                ? "use one sealed type with all members."
                : $"seal {known} and remove its derived types.");
    }

    /// <exception cref="MeshException">The object is of a derived type that was not generated at run time.</exception>
    private static void ThrowIfLost(Type actual, Type declared)
    {
        while (actual.Assembly.IsDynamic && actual != declared)
        {
            actual = actual.BaseType!; // made by a library, such as a mock or a proxy
        }

        if (actual != declared)
        {
            throw new MeshException("derived-type", FaultOf(actual, declared), Outcome.HandlerFailed, Reason.HandlerThrew);
        }
    }

    /// <summary>
    /// Returns the type that a generic one becomes when it derives from a base; itself if that leaves it open; null if it doesn't derive.
    /// </summary>
    private static Type? Close(Type open, Type declared)
    {
        if (!declared.IsGenericType)
        {
            return open.IsAssignableTo(declared) ? open : null;
        }

        return AncestorsOf(open)
            .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == declared.GetGenericTypeDefinition())
            is { } ancestor ? Close(open, ancestor.GetGenericArguments(), declared.GenericTypeArguments) : null;
    }

    private static IEnumerable<Type> AncestorsOf(Type type)
    {
        for (var ancestor = type.BaseType; ancestor is not null; ancestor = ancestor.BaseType)
        {
            yield return ancestor;
        }

        foreach (var contract in type.GetInterfaces())
        {
            yield return contract;
        }
    }

    private static Type? Close(Type open, Type[] parameters, Type[] arguments)
    {
        if (parameters.Where((one, i) => !one.IsGenericParameter && !one.ContainsGenericParameters && one != arguments[i]).Any())
        {
            return null; // it derives from a base with other arguments
        }

        var chosen = open.GetGenericArguments().Select(one => Array.IndexOf(parameters, one)).ToArray();
        try
        {
            return chosen.Contains(-1) ? open : open.MakeGenericType([.. chosen.Select(i => arguments[i])]);
        }
        catch (ArgumentException)
        {
            return null; // its constraints don't allow these arguments
        }
    }

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException some)
        {
            return some.Types.OfType<Type>();
        }
    }
}
