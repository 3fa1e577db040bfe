using System.Text;

namespace Mesh.Keys;

/// <summary>Converts a reply to and from its stored form: one byte for the <see cref="Reason"/>, then the payload or the error text.</summary>
/// <remarks>
/// <para>
/// The error text can be followed by 0xFF, which UTF-8 never contains, and the details of the refusal. The reply to a request whose context
/// identifies a caller is preceded by 0xC0 and the 16 bytes of that identity.
/// </para>
/// <para>Later versions must read this format. Replies are kept for five minutes, and both versions read them during an upgrade.</para>
/// </remarks>
internal static class StoredReplyFormat
{
    private const byte CallerMarker = 0xC0;
    private const byte DetailsMarker = 0xFF;
    private const int CallerBytes = 16;

    /// <summary>Whether the reply came from the service itself and is small enough to reach the caller.</summary>
    public static bool CanStore(in Reply reply, int maxBytes) => reply.Outcome is null && reply.Payload.Length <= maxBytes;

    /// <param name="reply">The reply.</param>
    /// <param name="caller">The caller's identity; empty for none.</param>
    public static byte[] Write(in Reply reply, Guid caller = default)
    {
        ReadOnlySpan<byte> prefix = caller == Guid.Empty ? [] : [CallerMarker, .. caller.ToByteArray()];
        if (reply.Reason == Reason.None)
        {
            return [.. prefix, (byte)reply.Reason, .. reply.Payload.Span];
        }

        ReadOnlySpan<byte> details = reply.Payload.IsEmpty ? [] : [DetailsMarker, .. reply.Payload.Span];
        return [.. prefix, (byte)reply.Reason, .. Encoding.UTF8.GetBytes(reply.Detail ?? ""), .. details];
    }

    /// <summary>Returns the identity of the caller that a reply belongs to; empty for none.</summary>
    public static Guid ReadCaller(byte[] stored) => stored[0] == CallerMarker ? new Guid(stored.AsSpan(1, CallerBytes)) : Guid.Empty;

    public static Reply Read(byte[] stored)
    {
        var start = stored[0] == CallerMarker ? 1 + CallerBytes : 0;
        var reason = (Reason)stored[start];
        var rest = stored.AsMemory(start + 1);
        if (reason == Reason.None)
        {
            return Reply.With(rest);
        }

        var end = rest.Span.IndexOf(DetailsMarker);
        return Reply.Refusal(
            reason is Reason.Malformed or Reason.Unauthenticated or Reason.Forbidden ? reason : Reason.Unprocessable,
            Encoding.UTF8.GetString(end < 0 ? rest.Span : rest.Span[..end]),
            end < 0 ? default : rest[(end + 1)..]);
    }
}
