using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Workflows;

/// <summary>A JSON value that is stored as it is. Unlike <see cref="JsonElement"/>, it lets Mesh treat state as immutable.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record RawJson(string Text)
{
    /// <summary>The options of Mesh's own records. The application's options must not change how those are stored.</summary>
    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        IgnoreReadOnlyProperties = true,
        Converters = { new JsonStringEnumConverter() },
        Encoder = TypedServices.ContractJson.Options.Encoder,
        MaxDepth = 1_024,
    };

    public int Bytes => Encoding.UTF8.GetByteCount(Text);

    /// <summary>Returns null for a missing value and for JSON's null, which a serializer does not tell apart.</summary>
    public static RawJson? FromText(string? text) => text is null or "" or "null" ? null : new(text);

    public static RawJson FromRecord<T>(T record) => new(JsonSerializer.Serialize(record, Options));

    /// <summary>Returns the arguments of a system method that takes one record.</summary>
    public static byte[] ToArguments<T>(string parameter, T record) =>
        Encoding.UTF8.GetBytes($"{{\"{parameter}\":{FromRecord(record).Text}}}");

    public static RawJson FromUtf8(ReadOnlySpan<byte> json) => new(Encoding.UTF8.GetString(json));

    public T ToRecord<T>() => JsonSerializer.Deserialize<T>(Text, Options)!;

    public JsonElement ToElement() => JsonElement.Parse(Text, new() { MaxDepth = Options.MaxDepth });

    public byte[] ToUtf8() => Encoding.UTF8.GetBytes(Text);

    internal sealed class Converter : JsonConverter<RawJson>
    {
        public override RawJson Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            using var document = JsonDocument.ParseValue(ref reader);
            return new(Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8Value(document.RootElement)));
        }

        public override void Write(Utf8JsonWriter writer, RawJson value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.Text, skipInputValidation: true);
    }
}
