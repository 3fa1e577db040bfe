namespace Mesh.TypedServices;

/// <summary>Marks the JSON of an event with the policies that an HTTP listener must have passed, for a gateway that lacks the event's type.</summary>
/// <remarks>The mark precedes the JSON: <c>#</c>, the IDs of the policies, and a line feed. No JSON begins with that character.</remarks>
internal static class RestrictedEvent
{
    public static byte[] Mark(ReadOnlySpan<byte> policies, ReadOnlySpan<byte> json) => [(byte)'#', .. policies, (byte)'\n', .. json];

    /// <summary>Returns the IDs of the policies, which are empty if the event has no mark, and the event's JSON.</summary>
    public static (ReadOnlyMemory<byte> Policies, ReadOnlyMemory<byte> Json) Split(ReadOnlyMemory<byte> value) =>
        value.Span is [(byte)'#', ..] && value.Span.IndexOf((byte)'\n') is > 0 and var end ? (value[1..end], value[(end + 1)..]) : (default, value);
}
