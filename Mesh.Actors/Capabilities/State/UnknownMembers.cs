using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>
/// Finds and preserves the members of stored state, at any depth, that this build's types do not have. Another version has written these
/// members, and later finds them in the object that they belong to.
/// </summary>
internal static class UnknownMembers
{
    private static readonly JsonWriterOptions WriterOptions = new() { Encoder = ContractJson.Options.Encoder, SkipValidation = true };

    /// <summary>Whether the state has unknown members.</summary>
    /// <param name="json">The stored state.</param>
    /// <param name="type">The state's type in this build.</param>
    public static bool AreIn(ReadOnlyMemory<byte> json, JsonTypeInfo type)
    {
        using var document = JsonDocument.Parse(json, type.Options.Reading());
        return AreIn(document.RootElement, type);
    }

    /// <summary>
    /// Returns the distinct names of the unknown members. A member of a nested object is prefixed with that object's type name.
    /// </summary>
    /// <param name="json">The stored state.</param>
    /// <param name="type">The state's type in this build.</param>
    public static HashSet<string> FindNames(ReadOnlyMemory<byte> json, JsonTypeInfo type)
    {
        using var document = JsonDocument.Parse(json, type.Options.Reading());
        var names = new HashSet<string>();
        if (StatePart.Create(document.RootElement, type, isStored: true) is { } root)
        {
            AddNames(root, prefix: "");
        }

        return names;

        void AddNames(StatePart part, string prefix)
        {
            names.UnionWith(part.Unknown.Select(member => prefix + member.Name));
            foreach (var inner in part.Parts.Where(inner => inner.HasUnknown))
            {
                AddNames(inner, $"{TypeNames.Of(inner.Type.Type)}.");
            }
        }
    }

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

    /// <summary>Searches for unknown members without allocating, because it runs for each key that is loaded.</summary>
    private static bool AreIn(JsonElement json, JsonTypeInfo declared)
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
                if (AreIn(item, element))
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
                if (AreIn(member.Value, JsonMembers.TypeOf(declared.Options, declared.ElementType!)))
                {
                    return true;
                }
            }
            else if (JsonMembers.Find(own, member, ref next) is { } known)
            {
                if (StatePart.MayHaveParts(member.Value, known)
                    && AreIn(member.Value, JsonMembers.TypeOf(declared.Options, known.PropertyType)))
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
