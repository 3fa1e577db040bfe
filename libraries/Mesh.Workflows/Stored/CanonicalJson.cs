using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>
/// Writes JSON in a form that does not depend on the order of members, of a dictionary's entries, or of a set's elements.
/// </summary>
internal static class CanonicalJson
{
    /// <param name="json">The value.</param>
    /// <param name="type">Tells sets from lists; null if the type is unknown.</param>
    public static string Format(JsonElement json, JsonTypeInfo? type)
    {
        type = type is not null && JsonMembers.IsKnown(json, type) ? JsonMembers.OwnTypeOf(json, type) : null;
        if (json.ValueKind == JsonValueKind.Object)
        {
            var members = json.EnumerateObject()
                .Select(member => $"{JsonSerializer.Serialize(member.Name)}:{Format(member.Value, FindPartType(type, member.Name))}");
            return $"{{{string.Join(',', members.Order(StringComparer.Ordinal))}}}";
        }

        if (json.ValueKind == JsonValueKind.Array)
        {
            var elements = json.EnumerateArray().Select(element => Format(element, FindPartType(type, name: null)));
            return $"[{string.Join(',', type is not null && IsSet(type.Type) ? elements.Order(StringComparer.Ordinal) : elements)}]";
        }

        return json.GetRawText();
    }

    private static JsonTypeInfo? FindPartType(JsonTypeInfo? type, string? name)
    {
        var part = type?.Kind == JsonTypeInfoKind.Object
            ? type.Properties.FirstOrDefault(property => property.Name == name && property.CustomConverter is null)?.PropertyType
            : type?.ElementType;
        return part is null ? null : JsonMembers.TypeOf(type!.Options, part);
    }

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type)
        .Where(part => part.IsGenericType)
        .Select(part => part.GetGenericTypeDefinition())
        .Any(part => part == typeof(ISet<>) || part == typeof(IReadOnlySet<>) || part == typeof(IImmutableSet<>));
}
