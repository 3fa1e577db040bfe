using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Decides whether state that another process has read from JSON can differ from the object that its owner has. Pure.</summary>
internal static class StateDifferences
{
    private static readonly Type[] OrderedByHash =
        [typeof(ImmutableHashSet<>), typeof(IImmutableSet<>), typeof(ImmutableDictionary<,>), typeof(IImmutableDictionary<,>)];

    /// <summary>Returns the first cause of a difference, as a clause for an operator; null if there is none. Inspects the whole type.</summary>
    public static string? Find(JsonTypeInfo state) => StoredTypes.GetAll(state).Select(FindInType).FirstOrDefault(cause => cause is not null);

    private static string? FindInType(JsonTypeInfo type)
    {
        var name = TypeNames.Of(type.Type);
        if (IsOfApplication(type.Converter) || StoredTypes.GetMembers(type).Any(member => IsOfApplication(member.CustomConverter)))
        {
            return $"a converter may not restore all of {name}";
        }

        if (type.Kind == JsonTypeInfoKind.Object)
        {
            return HiddenFields.FindIgnored(type.Type) is { } member ? $"the row does not contain {name}.{member}" : null;
        }

        return HasOrderOfProcess(type.Type) ? $"each process enumerates {name} in its own order" : null;
    }

    private static bool IsOfApplication(JsonConverter? converter) =>
        converter is not null && converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    /// <summary>The hash codes of most types differ between processes. The order of a concurrent dictionary also depends on the machine.</summary>
    private static bool HasOrderOfProcess(Type collection)
    {
        for (var type = collection; type is not null; type = type.BaseType)
        {
            if (type is { IsGenericType: true, GenericTypeArguments: [var key, ..] })
            {
                var definition = type.GetGenericTypeDefinition();
                var hasStableHash = key.IsPrimitive || key.IsEnum || key == typeof(Guid);
                if (definition == typeof(ConcurrentDictionary<,>) || (OrderedByHash.Contains(definition) && !hasStableHash))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
