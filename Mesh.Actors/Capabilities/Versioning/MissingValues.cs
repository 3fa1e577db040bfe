using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// Finds non-nullable values that untyped callers have omitted or sent as null. Calls between nodes are not checked: their callers may have
/// an older version of the type.
/// </summary>
internal static class MissingValues
{
    /// <summary>Returns a sentence that names the first one; null for none, and for what is no JSON object.</summary>
    /// <param name="method">The method.</param>
    /// <param name="arguments">A JSON object, or nothing.</param>
    public static string? FaultOf(ContractMethod method, ReadOnlyMemory<byte> arguments)
    {
        if (arguments.IsEmpty || method.Parameters.All(parameter => parameter.Json.Kind == JsonTypeInfoKind.None))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(arguments, method.Json.Reading());
            return document.RootElement.ValueKind == JsonValueKind.Object
                ? method.Parameters.Select(parameter => FaultOf(document.RootElement, parameter, method.Json))
                    .FirstOrDefault(fault => fault is not null)
                : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException) // a name that is not valid Unicode
        {
            return null; // the service says what is wrong
        }
    }

    private static string? FaultOf(JsonElement arguments, ContractParameter parameter, JsonSerializerOptions options) =>
        Find(arguments, parameter.Name) is { } value ? FaultOf(value, parameter.Type, parameter.Name, options) : null;

    private static string? FaultOf(JsonElement json, Type declared, string path, JsonSerializerOptions options)
    {
        var type = JsonMembers.TypeOf(options, declared);
        if (!JsonMembers.IsKnown(json, type)
            || (type.ElementType is { } element && JsonMembers.TypeOf(options, element).Kind == JsonTypeInfoKind.None))
        {
            return null; // or a list of single values
        }

        return type.Kind switch
        {
            JsonTypeInfoKind.Enumerable => json.EnumerateArray()
                .Select((item, at) => FaultOf(item, type.ElementType!, $"{path}[{at}]", options))
                .FirstOrDefault(fault => fault is not null),
            JsonTypeInfoKind.Dictionary => json.EnumerateObject()
                .Select(entry => FaultOf(entry.Value, type.ElementType!, $"{path}.{entry.Name}", options))
                .FirstOrDefault(fault => fault is not null),
            _ => JsonMembers.OwnTypeOf(json, type).Properties
                .Where(member => JsonMembers.IsRead(member) && member.CustomConverter is null)
                .Select(member => FaultOf(json, member, $"{path}.{member.Name}", options)).FirstOrDefault(fault => fault is not null),
        };
    }

    private static string? FaultOf(JsonElement owner, JsonPropertyInfo member, string path, JsonSerializerOptions options)
    {
        var hasNull = member.PropertyType.IsValueType || member.IsSetNullable; // a value type has its default
        return Find(owner, member.Name) switch
        {
            null when !hasNull && member.AssociatedParameter is { HasDefaultValue: false } => $"{path} is missing. {Wanted()}",
            { ValueKind: JsonValueKind.Null } when !hasNull => $"{path} is null. {Wanted()}",
            { } value => FaultOf(value, member.PropertyType, path, options),
            null => null,
        };

        string Wanted() => $"It must be a value of type {TypeNames.Of(member.PropertyType)}.";
    }

    /// <summary>Finds a member by its name, in any case, as the serializer does: the last one counts.</summary>
    private static JsonElement? Find(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var value) ? value : owner.EnumerateObject()
        .Where(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        .Select(member => (JsonElement?)member.Value)
        .LastOrDefault();
}
