using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>
/// Preserves the members of stored state and entries, at any depth, that this build's types do not have. Another version has written these
/// members, and later finds them in the object that they belong to.
/// </summary>
internal static class UnknownMembers
{
    private static readonly JsonWriterOptions WriterOptions = new() { Encoder = ContractJson.Options.Encoder, SkipValidation = true };

    /// <summary>Merges the unknown members of the stored state into the state that this build has written.</summary>
    /// <param name="stored">The state before the change, with all its members.</param>
    /// <param name="written">The state after the change, as this build writes it.</param>
    /// <param name="type">The state's type in this build.</param>
    /// <param name="hasNewerNodes">
    /// Whether a newer version is in the cluster. That version needs the members that it has stored, and its nodes can make the change.
    /// Without a newer version, the members may come from an older version, and no node needs them.
    /// </param>
    /// <exception cref="IncompatibleStateException">
    /// It is ambiguous which object an unknown member belongs to, and a newer version is in the cluster.
    /// </exception>
    public static byte[] Keep(ReadOnlyMemory<byte> stored, ReadOnlyMemory<byte> written, JsonTypeInfo type, Func<bool> hasNewerNodes)
    {
        using var before = JsonDocument.Parse(stored, type.Options.Reading());
        using var now = JsonDocument.Parse(written, type.Options.Reading());
        if (StatePart.Create(before.RootElement, type, isStored: true) is not { HasUnknown: true } old
            || StatePart.Create(now.RootElement, type, isStored: false) is not { } changed)
        {
            return written.ToArray();
        }

        var matching = new PartMatching(hasNewerNodes);
        matching.Match(old, changed);
        var json = new ArrayBufferWriter<byte>(stored.Length + written.Length);
        using (var writer = new Utf8JsonWriter(json, WriterOptions))
        {
            Write(writer, changed, matching);
        }

        return json.WrittenSpan.ToArray();
    }

    private static void Write(Utf8JsonWriter output, StatePart part, PartMatching matching)
    {
        var parts = new Queue<StatePart>(part.Parts); // in the order of the values
        var index = 0;
        if (part.Json.ValueKind == JsonValueKind.Array)
        {
            output.WriteStartArray();
            foreach (var item in part.Json.EnumerateArray())
            {
                WriteValue(item, index++);
            }

            output.WriteEndArray();
            return;
        }

        var unknown = matching.FindFormer(part)?.Unknown ?? [];
        output.WriteStartObject();
        foreach (var member in unknown.Where(IsMetadata)) // builds that read metadata require it to come first
        {
            member.WriteTo(output);
        }

        foreach (var member in part.Json.EnumerateObject())
        {
            output.WritePropertyName(member.Name);
            WriteValue(member.Value, index++);
        }

        foreach (var member in unknown.Where(member => !IsMetadata(member)))
        {
            member.WriteTo(output);
        }

        output.WriteEndObject();

        void WriteValue(JsonElement value, int position)
        {
            if (parts.TryPeek(out var next) && next.Position == position)
            {
                Write(output, parts.Dequeue(), matching);
            }
            else
            {
                value.WriteTo(output);
            }
        }
    }

    private static bool IsMetadata(JsonProperty member) => member.Name.StartsWith('$');
}
