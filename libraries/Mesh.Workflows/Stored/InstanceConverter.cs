using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Workflows;

/// <summary>Stores an instance with Mesh's own options. A stored format.</summary>
/// <remarks>
/// A node does not run an instance of an unknown format, but it writes the state again when it stores a failed reminder. It would then
/// drop all members of the instance that it does not know. Each format after the first is therefore stored as the
/// <see cref="Instance.Result"/> of an envelope, because a node keeps that member as it is.
/// </remarks>
internal sealed class InstanceConverter : JsonConverter<Instance>
{
    /// <summary>Returns the instance in an envelope. The envelope of an unknown format stays closed, so it loses nothing.</summary>
    public static Instance Unwrap(Instance stored) =>
        stored is { Format: Instance.ExtendedFormat or Instance.AwaitedFormat, Result: { } inner } ? inner.ToRecord<Instance>() : stored;

    public override Instance Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Unwrap(JsonSerializer.Deserialize<Instance>(ref reader, RawJson.Options)!);

    public override void Write(Utf8JsonWriter writer, Instance value, JsonSerializerOptions options)
    {
        if (value.Format != Instance.ExtendedFormat && value.Waiters is null)
        {
            JsonSerializer.Serialize(writer, value, RawJson.Options);
            return;
        }

        writer.WriteStartObject();
        writer.WriteNumber("format", value.Waiters is null ? value.Format : Instance.AwaitedFormat);
        writer.WritePropertyName("result");
        JsonSerializer.Serialize(writer, value, RawJson.Options);
        writer.WriteEndObject();
    }
}
