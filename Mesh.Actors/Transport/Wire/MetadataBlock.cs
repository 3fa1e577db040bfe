using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The extensible part of a request: a count (u8), and that many fields. A field is a tag (u8), a length (u16) and its bytes.</summary>
/// <remarks>Readers skip unknown tags. A field that a node must not ignore therefore also needs a new protocol version.</remarks>
internal static class MetadataBlock
{
    private const byte ContextTag = 1;
    private const byte ExternalTag = 2;
    private const byte BackgroundTag = 3;
    private const byte AccessRuleTag = 4;
    private const int FieldHeaderBytes = 3;

    /// <summary>Whether there is anything to write. The call chain has its own field.</summary>
    public static bool IsNeeded(RequestMetadata metadata) =>
        metadata.Context is not null || metadata.IsExternal || metadata.IsBackground || metadata.NeedsAccessRule;

    /// <summary>Returns an upper bound of the block's length.</summary>
    public static int SizeOf(RequestMetadata metadata) => 1 + (4 * FieldHeaderBytes) + (metadata.Context?.Json.Length ?? 0);

    public static void Write(ref EntryWriter writer, RequestMetadata metadata)
    {
        var flags = (metadata.IsExternal ? 1 : 0) + (metadata.IsBackground ? 1 : 0) + (metadata.NeedsAccessRule ? 1 : 0);
        writer.WriteByte((byte)((metadata.Context is null ? 0 : 1) + flags));
        if (metadata.Context is { } context)
        {
            WriteField(ref writer, ContextTag, context.Json);
        }

        if (metadata.IsExternal)
        {
            WriteField(ref writer, ExternalTag, default);
        }

        if (metadata.IsBackground)
        {
            WriteField(ref writer, BackgroundTag, default);
        }

        if (metadata.NeedsAccessRule)
        {
            WriteField(ref writer, AccessRuleTag, default);
        }
    }

    /// <exception cref="WireProtocolException">The block is incomplete, or its context is invalid.</exception>
    public static (RequestContext? Context, bool IsExternal, bool IsBackground, bool NeedsAccessRule) Read(ref EntryReader entry)
    {
        RequestContext? context = null;
        var (isExternal, isBackground, needsAccessRule) = (false, false, false);
        for (int left = entry.ReadByte(); left > 0; left--)
        {
            var tag = entry.ReadByte();
            var value = entry.Take(entry.ReadUInt16());
            isExternal |= tag == ExternalTag;
            isBackground |= tag == BackgroundTag;
            needsAccessRule |= tag == AccessRuleTag;
            if (tag == ContextTag)
            {
                context = RequestContext.Parse(value) ?? throw new WireProtocolException("the context of a request is invalid or too large");
            }
        }

        return (context, isExternal, isBackground, needsAccessRule);
    }

    private static void WriteField(ref EntryWriter writer, byte tag, ReadOnlySpan<byte> value)
    {
        writer.WriteByte(tag);
        writer.WriteUInt16((ushort)value.Length);
        writer.WriteBytes(value);
    }
}
