using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// Compares the JSON of two objects of a type by the data that they store. Comparing text can't detect a change: members may be computed
/// from the time, and the order of dictionaries and sets is meaningless.
/// </summary>
internal static class JsonComparison
{
    public static bool AreSame(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other, JsonTypeInfo type)
    {
        using var first = JsonDocument.Parse(one, type.Options.Reading());
        using var second = JsonDocument.Parse(other, type.Options.Reading());
        return AreSame(first.RootElement, second.RootElement, type);
    }

    private static bool AreSame(JsonElement one, JsonElement other, JsonTypeInfo declared)
    {
        if (!JsonMembers.IsKnown(one, declared) || !JsonMembers.IsKnown(other, declared))
        {
            return JsonElement.DeepEquals(one, other);
        }

        return declared.Kind switch
        {
            JsonTypeInfoKind.Dictionary => HaveSameEntries(one, other, JsonMembers.TypeOf(declared.Options, declared.ElementType!)),
            JsonTypeInfoKind.Enumerable => HaveSameElements(one, other, declared),
            _ => HaveSameMembers(one, other, declared),
        };
    }

    private static bool HaveSameMembers(JsonElement one, JsonElement other, JsonTypeInfo declared)
    {
        var type = JsonMembers.OwnTypeOf(one, declared);
        return type == JsonMembers.OwnTypeOf(other, declared) && type.Properties.Where(JsonMembers.IsRead).All(member =>
            (one.TryGetProperty(member.Name, out var first), other.TryGetProperty(member.Name, out var second)) switch
            {
                (true, true) when member.CustomConverter is null =>
                    AreSame(first, second, JsonMembers.TypeOf(declared.Options, member.PropertyType)),
                (true, true) => JsonElement.DeepEquals(first, second),
                (false, false) => true,
                _ => false,
            });
    }

    private static bool HaveSameEntries(JsonElement one, JsonElement other, JsonTypeInfo value) =>
        one.GetPropertyCount() == other.GetPropertyCount()
        && one.EnumerateObject().All(entry => other.TryGetProperty(entry.Name, out var found) && AreSame(entry.Value, found, value));

    private static bool HaveSameElements(JsonElement one, JsonElement other, JsonTypeInfo list)
    {
        var element = JsonMembers.TypeOf(list.Options, list.ElementType!);
        if (one.GetArrayLength() != other.GetArrayLength())
        {
            return false;
        }

        if (one.EnumerateArray().Zip(other.EnumerateArray()).All(pair => AreSame(pair.First, pair.Second, element)))
        {
            return true;
        }

        return IsSet(list.Type) && one.EnumerateArray().Select(item => item.GetRawText()).ToHashSet()
            .SetEquals(other.EnumerateArray().Select(item => item.GetRawText()));
    }

    private static bool IsSet(Type type) => type.GetInterfaces().Append(type).Any(one => one.IsGenericType
        && (one.GetGenericTypeDefinition() == typeof(ISet<>) || one.GetGenericTypeDefinition() == typeof(IReadOnlySet<>)));
}
