namespace Mesh.TypedServices;

/// <summary>Marks the JSON of an event whose type has <c>[Authorize]</c>, for a gateway that lacks the type.</summary>
/// <remarks>The mark is a leading line feed. A serializer never writes it, and readers of JSON skip it.</remarks>
internal static class RestrictedEvent
{
    private const byte LineFeed = (byte)'\n';

    public static byte[] Mark(ReadOnlySpan<byte> json) => [LineFeed, .. json];

    public static bool IsMarked(ReadOnlySpan<byte> json) => json is [LineFeed, ..];

    public static ReadOnlySpan<byte> Unmark(ReadOnlySpan<byte> json) => json.TrimStart(LineFeed);
}
