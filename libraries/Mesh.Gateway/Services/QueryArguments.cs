using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;
using Microsoft.Extensions.Primitives;

namespace Mesh.Gateway.Services;

/// <summary>Reads the arguments of a method from a query: <c>?sku=tea&amp;tag=a&amp;tag=b</c>. Pure.</summary>
internal static class QueryArguments
{
    /// <summary>Whether every parameter can be in a query: a value, or a list of values.</summary>
    internal static bool Fit(ContractMethod method) => method.Parameters.All(parameter =>
        parameter.Json.Kind == JsonTypeInfoKind.None || ElementOf(parameter) is { Kind: JsonTypeInfoKind.None });

    /// <summary>Returns them as a JSON object. The service checks it as any other.</summary>
    /// <remarks>
    /// What this node doesn't know is passed on, because the node that answers may have a newer version of the service: true and false as
    /// such, the rest as texts, from which numbers can be read. That includes <c>$next</c>, with which callers ask for the
    /// next part of a stream.
    /// </remarks>
    internal static bool TryRead(
        ContractMethod method, IQueryCollection query, out ReadOnlyMemory<byte> arguments, [NotNullWhen(false)] out string? fault)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, new() { Encoder = ContractJson.Options.Encoder });
        json.WriteStartObject();
        foreach (var (name, values) in query.Where(one => !method.Parameters.Any(parameter => IsNamed(parameter, one.Key))))
        {
            json.WritePropertyName(name);
            if (values.Count == 1)
            {
                WriteValue(json, typeof(bool), values[0]);
            }
            else
            {
                WriteList(json, typeof(string), values);
            }
        }

        foreach (var parameter in method.Parameters.Where(parameter => query.ContainsKey(parameter.Name)))
        {
            json.WritePropertyName(parameter.EncodedName);
            if (!TryWrite(json, parameter, query[parameter.Name]))
            {
                (arguments, fault) = (default,
                    $"The query parameter {parameter.Name} is not valid JSON. A parameter of a complex type must be given as JSON.");
                return false;
            }
        }

        json.WriteEndObject();
        json.Flush();
        (arguments, fault) = (buffer.WrittenMemory, null);
        return true;
    }

    private static bool TryWrite(Utf8JsonWriter json, ContractParameter parameter, StringValues values)
    {
        if (parameter.Json.Kind == JsonTypeInfoKind.None)
        {
            WriteValue(json, parameter.Type, values[^1]);
            return true;
        }

        if (ElementOf(parameter) is { Kind: JsonTypeInfoKind.None } element)
        {
            WriteList(json, element.Type, values);
            return true;
        }

        try
        {
            using var document = JsonDocument.Parse(values[^1] ?? string.Empty);
            document.WriteTo(json);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException) // a text that is not valid Unicode
        {
            return false;
        }
    }

    private static void WriteList(Utf8JsonWriter json, Type type, StringValues values)
    {
        json.WriteStartArray();
        foreach (var value in values)
        {
            WriteValue(json, type, value);
        }

        json.WriteEndArray();
    }

    private static bool IsNamed(ContractParameter parameter, string name) =>
        string.Equals(parameter.Name, name, StringComparison.OrdinalIgnoreCase);

    /// <summary>Numbers can be read from texts; booleans can't, nor can numbers in options of F#.</summary>
    private static void WriteValue(Utf8JsonWriter json, Type type, string? value)
    {
        var plain = JsonMembers.WithoutNull(type) ?? type;
        if (plain == typeof(bool) && bool.TryParse(value, out var flag))
        {
            json.WriteBooleanValue(flag);
        }
        else if (plain != type && Nullable.GetUnderlyingType(type) is null
            && Type.GetTypeCode(plain) is >= TypeCode.SByte and <= TypeCode.Decimal
            && IsNumber(value))
        {
            json.WriteRawValue(value!, skipInputValidation: true);
        }
        else
        {
            json.WriteStringValue(value);
        }
    }

    private static bool IsNumber(string? value)
    {
        try
        {
            var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(value ?? string.Empty));
            return json.Read() && json.TokenType == JsonTokenType.Number && !json.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static JsonTypeInfo? ElementOf(ContractParameter parameter) =>
        parameter.Json is { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } element } json ? json.Options.GetTypeInfo(element) : null;
}
