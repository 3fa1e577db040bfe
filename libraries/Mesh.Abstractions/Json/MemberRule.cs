using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// The rule for every reader of JSON that another version may have written: a value is unreadable if it has an unknown member, and lacks
/// a member that could hold it. Reading that value would replace data with a default.
/// </summary>
internal static class MemberRule
{
    /// <summary>Applies the rule. Returns whether the value has unknown members, which a writer must keep.</summary>
    /// <exception cref="JsonException">The value has a renamed member, or is not JSON.</exception>
    public static bool Check(ReadOnlyMemory<byte> json, JsonTypeInfo type)
    {
        var declared = JsonMembers.TypeOf(type.Options, type.Type);
        if (declared.Kind == JsonTypeInfoKind.None)
        {
            return false;
        }

        using var document = JsonDocument.Parse(json, type.Options.Reading());
        if (!HasUnknown(document.RootElement, declared))
        {
            return false;
        }

        return MemberComparison.CompareValue(declared, json).Rename is { } rename ? throw new JsonException(rename.Describe()) : true;
    }

    /// <summary>Returns why the rule refuses a value, with the remedies; null if the rule accepts the value.</summary>
    public static string? FindRename(ReadOnlyMemory<byte> json, JsonTypeInfo type)
    {
        try
        {
            Check(json, type);
            return null;
        }
        catch (JsonException)
        {
            return MemberComparison.CompareValue(type, json).Rename?.Describe(); // the code that reads invalid JSON reports that error
        }
    }

    /// <summary>
    /// Whether a member can have members that this build does not know: not if it is a single value, computed, or has a converter.
    /// </summary>
    public static bool MayHaveParts(JsonElement value, JsonPropertyInfo member) =>
        value.ValueKind is JsonValueKind.Object or JsonValueKind.Array && member.CustomConverter is null && JsonMembers.IsRead(member);

    /// <summary>Searches for unknown members without allocating, because it runs for each key that is loaded.</summary>
    public static bool HasUnknown(JsonElement json, JsonTypeInfo declared)
    {
        if (!JsonMembers.IsKnown(json, declared))
        {
            return false;
        }

        if (declared.Kind == JsonTypeInfoKind.Enumerable)
        {
            var element = JsonMembers.TypeOf(declared.Options, declared.ElementType!);
            foreach (var item in json.EnumerateArray())
            {
                if (HasUnknown(item, element))
                {
                    return true;
                }
            }

            return false;
        }

        var (own, next) = (JsonMembers.OwnTypeOf(json, declared), 0);
        foreach (var member in json.EnumerateObject())
        {
            if (declared.Kind == JsonTypeInfoKind.Dictionary)
            {
                if (HasUnknown(member.Value, JsonMembers.TypeOf(declared.Options, declared.ElementType!)))
                {
                    return true;
                }
            }
            else if (JsonMembers.Find(own, member, ref next) is { } known)
            {
                if (MayHaveParts(member.Value, known)
                    && HasUnknown(member.Value, JsonMembers.TypeOf(declared.Options, known.PropertyType)))
                {
                    return true;
                }
            }
            else if (!JsonMembers.NamesType(member, declared) && !JsonMembers.KeepsOthers(own))
            {
                return true;
            }
        }

        return false;
    }
}
