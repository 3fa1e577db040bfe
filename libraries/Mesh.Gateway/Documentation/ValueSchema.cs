using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>
/// Describes the JSON of types that have no members: texts, numbers, enumerations, and what a converter of the program writes.
/// </summary>
internal static class ValueSchema
{
    private static readonly Dictionary<Type, (JsonSchemaType Type, string? Format)> Known = new()
    {
        [typeof(string)] = (JsonSchemaType.String, null),
        [typeof(char)] = (JsonSchemaType.String, null),
        [typeof(bool)] = (JsonSchemaType.Boolean, null),
        [typeof(sbyte)] = (JsonSchemaType.Integer, "int32"),
        [typeof(byte)] = (JsonSchemaType.Integer, "int32"),
        [typeof(short)] = (JsonSchemaType.Integer, "int32"),
        [typeof(ushort)] = (JsonSchemaType.Integer, "int32"),
        [typeof(int)] = (JsonSchemaType.Integer, "int32"),
        [typeof(uint)] = (JsonSchemaType.Integer, "int64"),
        [typeof(long)] = (JsonSchemaType.Integer, "int64"),
        [typeof(ulong)] = (JsonSchemaType.Integer, "int64"),
        [typeof(float)] = (JsonSchemaType.Number, "float"),
        [typeof(double)] = (JsonSchemaType.Number, "double"),
        [typeof(decimal)] = (JsonSchemaType.Number, "double"),
        [typeof(Guid)] = (JsonSchemaType.String, "uuid"),
        [typeof(DateTime)] = (JsonSchemaType.String, "date-time"),
        [typeof(DateTimeOffset)] = (JsonSchemaType.String, "date-time"),
        [typeof(DateOnly)] = (JsonSchemaType.String, "date"),
        [typeof(TimeOnly)] = (JsonSchemaType.String, "time"),
        [typeof(TimeSpan)] = (JsonSchemaType.String, null),
        [typeof(Uri)] = (JsonSchemaType.String, "uri"),
        [typeof(Version)] = (JsonSchemaType.String, null),
        [typeof(byte[])] = (JsonSchemaType.String, "byte"),
        [typeof(Memory<byte>)] = (JsonSchemaType.String, "byte"),
        [typeof(ReadOnlyMemory<byte>)] = (JsonSchemaType.String, "byte"),
    };

    /// <summary>Returns the schema of a type.</summary>
    /// <param name="json">The type.</param>
    /// <param name="numbers">How numbers are written there.</param>
    internal static OpenApiSchema Of(JsonTypeInfo json, JsonNumberHandling numbers)
    {
        var type = json.Type;
        if (type.IsEnum)
        {
            return OfEnum(json);
        }

        if (!Known.TryGetValue(type, out var known) || json.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly)
        {
            return OfSample(json);
        }

        var isNumber = known.Type is JsonSchemaType.Integer or JsonSchemaType.Number;
        if (isNumber && numbers.HasFlag(JsonNumberHandling.WriteAsString))
        {
            return new OpenApiSchema { Type = JsonSchemaType.String, Format = known.Format };
        }

        return known.Type == JsonSchemaType.Number && type != typeof(decimal)
            && numbers.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals)
            ? new OpenApiSchema
            {
                OneOf =
                [
                    new OpenApiSchema { Type = known.Type, Format = known.Format },
                    new OpenApiSchema
                    {
                        Type = JsonSchemaType.String,
                        Enum = [JsonValue.Create("NaN"), JsonValue.Create("Infinity"), JsonValue.Create("-Infinity")],
                    },
                ],
            }
            : new OpenApiSchema { Type = known.Type, Format = known.Format };
    }

    /// <summary>One of the names; several of them, with commas between, where the values are flags.</summary>
    private static OpenApiSchema OfEnum(JsonTypeInfo json)
    {
        JsonNode[] names = [.. Enum.GetValues(json.Type).Cast<object>()
            .Select(one => JsonSerializer.SerializeToNode(one, json)).OfType<JsonNode>()];
        return json.Type.IsDefined(typeof(FlagsAttribute))
            ? new OpenApiSchema
            {
                Type = (KindOf(Sample(json)) ?? JsonSchemaType.String) | JsonSchemaType.String, // none of them may be a number
                Description = $"A comma-separated list of any of these values: {string.Join(", ", names.Select(name => name.ToString()))}",
            }
            : new OpenApiSchema { Type = names.Length > 0 ? KindOf(names[0]) : JsonSchemaType.String, Enum = [.. names] };
    }

    /// <summary>Infers a converter's schema from what it writes for the type's default value, if there is one.</summary>
    private static OpenApiSchema OfSample(JsonTypeInfo json) => new() { Type = KindOf(Sample(json)) };

    private static JsonNode? Sample(JsonTypeInfo json)
    {
        try
        {
            return json.Type.IsValueType ? JsonSerializer.SerializeToNode(RuntimeHelpers.GetUninitializedObject(json.Type), json) : null;
        }
        catch (Exception) // a converter may throw anything
        {
            return null;
        }
    }

    private static JsonSchemaType? KindOf(JsonNode? node) => node?.GetValueKind() switch
    {
        JsonValueKind.String => JsonSchemaType.String,
        JsonValueKind.Number => JsonSchemaType.Number,
        JsonValueKind.True or JsonValueKind.False => JsonSchemaType.Boolean,
        _ => null,
    };
}
