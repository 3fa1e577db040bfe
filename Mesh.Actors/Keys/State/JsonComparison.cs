using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Compares the JSON of two objects of a type by the data that they store. Comparing text can't detect a change: members may be computed
/// from the time, and the order of dictionaries and sets is meaningless.
/// </summary>
internal static class JsonComparison
{
    public static bool AreSame(ReadOnlyMemory<byte> left, ReadOnlyMemory<byte> right, JsonTypeInfo type)
    {
        using var first = JsonDocument.Parse(left, type.Options.Reading());
        using var second = JsonDocument.Parse(right, type.Options.Reading());
        return AreSame(first.RootElement, second.RootElement, type);
    }

    private static bool AreSame(JsonElement left, JsonElement right, JsonTypeInfo declared)
    {
        if (!JsonMembers.IsKnown(left, declared) || !JsonMembers.IsKnown(right, declared))
        {
            return JsonElement.DeepEquals(left, right);
        }

        return declared.Kind switch
        {
            JsonTypeInfoKind.Dictionary => HaveSameEntries(left, right, JsonMembers.TypeOf(declared.Options, declared.ElementType!)),
            JsonTypeInfoKind.Enumerable => HaveSameElements(left, right, declared),
            _ => HaveSameMembers(left, right, declared),
        };
    }

    private static bool HaveSameMembers(JsonElement left, JsonElement right, JsonTypeInfo declared)
    {
        var type = JsonMembers.OwnTypeOf(left, declared);
        return type == JsonMembers.OwnTypeOf(right, declared) && type.Properties.Where(JsonMembers.IsRead).All(member =>
            (left.TryGetProperty(member.Name, out var first), right.TryGetProperty(member.Name, out var second)) switch
            {
                (true, true) when member.CustomConverter is null =>
                    AreSame(first, second, JsonMembers.TypeOf(declared.Options, member.PropertyType)),
                (true, true) => JsonElement.DeepEquals(first, second),
                (false, false) => true,
                _ => false,
            });
    }

    private static bool HaveSameEntries(JsonElement left, JsonElement right, JsonTypeInfo value) =>
        left.GetPropertyCount() == right.GetPropertyCount()
        && left.EnumerateObject().All(entry => right.TryGetProperty(entry.Name, out var found) && AreSame(entry.Value, found, value));

    private static bool HaveSameElements(JsonElement left, JsonElement right, JsonTypeInfo list)
    {
        var element = JsonMembers.TypeOf(list.Options, list.ElementType!);
        if (left.GetArrayLength() != right.GetArrayLength())
        {
            return false;
        }

        if (left.EnumerateArray().Zip(right.EnumerateArray()).All(pair => AreSame(pair.First, pair.Second, element)))
        {
            return true;
        }

        return IsSet(list.Type) && left.EnumerateArray().Select(item => item.GetRawText()).ToHashSet()
            .SetEquals(right.EnumerateArray().Select(item => item.GetRawText()));
    }

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type).Any(candidate => candidate.IsGenericType
        && (candidate.GetGenericTypeDefinition() == typeof(ISet<>) || candidate.GetGenericTypeDefinition() == typeof(IReadOnlySet<>)));
}
