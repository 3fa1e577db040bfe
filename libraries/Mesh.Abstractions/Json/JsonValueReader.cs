using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Reads values out of the middle of some JSON. Prepared once for each type.</summary>
/// <remarks>
/// <see cref="JsonSerializer"/> first scans for the end of such a value, and so reads each twice. Converters don't. For scalars that saves
/// little, and only the serializer validates an application's converter.
/// </remarks>
internal abstract class JsonValueReader
{
    public static JsonValueReader Of(JsonTypeInfo json) =>
        json is { Kind: not JsonTypeInfoKind.None, PolymorphismOptions: null } && json.Converter.Type == json.Type
        ? (JsonValueReader)Activator.CreateInstance(typeof(ByConverter<>).MakeGenericType(json.Type), json)!
        : new BySerializer(json);

    /// <summary>Returns the value that begins at the reader's token, and leaves the reader at its end.</summary>
    /// <exception cref="JsonException">The JSON is no such value.</exception>
    public abstract object? Read(ref Utf8JsonReader reader);

    private sealed class BySerializer(JsonTypeInfo json) : JsonValueReader
    {
        public override object? Read(ref Utf8JsonReader reader) => JsonSerializer.Deserialize(ref reader, json);
    }

    private sealed class ByConverter<T>(JsonTypeInfo json) : JsonValueReader
    {
        private readonly JsonConverter<T> _converter = (JsonConverter<T>)json.Converter;

        public override object? Read(ref Utf8JsonReader reader)
        {
            if (reader.TokenType == JsonTokenType.Null)
            {
                return JsonSerializer.Deserialize(ref reader, json);
            }

            var start = reader;
            try
            {
                return _converter.Read(ref reader, typeof(T), json.Options);
            }
            catch (Exception)
            {
                reader = start;
                return JsonSerializer.Deserialize(ref reader, json); // says where the fault is
            }
        }
    }
}
