using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.Unicode;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Finds non-nullable values that untyped callers have omitted or sent as null. Calls between nodes are not checked: their callers may have
/// an older version of the type.
/// </summary>
internal static class MissingValues
{
    /// <summary>Returns an error for the first missing value; null if none is missing, or if the arguments are not a JSON object.</summary>
    /// <param name="method">The method.</param>
    /// <param name="arguments">A JSON object, or empty.</param>
    public static string? Validate(ContractMethod method, ReadOnlyMemory<byte> arguments)
    {
        if (arguments.IsEmpty || method.Parameters.All(parameter => parameter.Json.Kind == JsonTypeInfoKind.None))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(arguments, method.Json.Reading());
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? method.Parameters.Select(parameter => Validate(document.RootElement, parameter, method.Json))
                    .FirstOrDefault(error => error is not null)
                : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException) // a name that is not valid Unicode
        {
            return null; // the service reports the error
        }
    }

    private static string? Validate(JsonElement arguments, ContractParameter parameter, JsonSerializerOptions options) =>
        FindIgnoringCase(arguments, parameter.Name) is { } value ? Validate(value, parameter.Type, parameter.Name, options) : null;

    private static string? Validate(JsonElement json, Type declared, string path, JsonSerializerOptions options)
    {
        var type = JsonMembers.TypeOf(options, declared);
        if (!JsonMembers.IsKnown(json, type)
            || (type.ElementType is { } element && JsonMembers.TypeOf(options, element).Kind == JsonTypeInfoKind.None))
        {
            return null; // nothing to check, as in a list of scalar values
        }

        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => json.EnumerateArray()
                .Select((item, index) => Validate(item, type.ElementType!, $"{path}[{index}]", options))
                .FirstOrDefault(error => error is not null),
            JsonTypeInfoKind.Dictionary => json.EnumerateObject()
                .Select(entry => Validate(entry.Value, type.ElementType!, $"{path}.{entry.Name}", options))
                .FirstOrDefault(error => error is not null),
            _ => JsonMembers.OwnTypeOf(json, type).Properties
                .Where(member => JsonMembers.IsRead(member) && member.CustomConverter is null)
                .Select(member => Validate(json, member, $"{path}.{member.Name}", options))
                .FirstOrDefault(error => error is not null),
        };
    }

    private static string? Validate(JsonElement owner, JsonPropertyInfo member, string path, JsonSerializerOptions options)
    {
        var allowsNull = member.PropertyType.IsValueType || member.IsSetNullable; // a value type has its default
        var found = options.PropertyNameCaseInsensitive ? FindIgnoringCase(owner, member.Name) : Find(owner, member.Name);
        return found switch
        {
            null when !allowsNull && member.AssociatedParameter is { HasDefaultValue: false } => $"{path} is missing. {DescribeExpected()}",
            { ValueKind: JsonValueKind.Null } when !allowsNull => $"{path} is null. {DescribeExpected()}",
            { } value => Validate(value, member.PropertyType, path, options),
            null => null,
        };

        string DescribeExpected() => $"It must be a value of type {TypeNames.Of(member.PropertyType)}.";
    }

    private static JsonElement? Find(JsonElement owner, string name) => owner.TryGetProperty(name, out var value) ? value : null;

    /// <summary>Returns the last member that has a name in any case, because the serializer also takes the last one.</summary>
    private static JsonElement? FindIgnoringCase(JsonElement owner, string name)
    {
        JsonElement? found = null;
        foreach (var member in owner.EnumerateObject())
        {
            if (HasNameIgnoringCase(member, name))
            {
                found = member.Value;
            }
        }

        return found;
    }

    private static bool HasNameIgnoringCase(JsonProperty member, string name)
    {
        var raw = JsonMarshal.GetRawUtf8PropertyName(member);
        if (Ascii.IsValid(raw) && !raw.Contains((byte)'\\'))
        {
            return Ascii.EqualsIgnoreCase(raw, name); // allocates no string
        }

        // The serializer skips a name that is not valid UTF-8, whereas reading that name here would throw and end the whole check.
        return Utf8.IsValid(raw) && member.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
    }
}
