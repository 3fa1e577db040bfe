using System.Text;

namespace Mesh.TypedServices;

/// <summary>
/// Converts a reply to and from its stored form: one byte for the <see cref="Reason"/>, then the payload or the error text.
/// </summary>
/// <remarks>
/// Later versions must read this format. Replies are kept for five minutes, and both versions read them during an upgrade.
/// </remarks>
internal static class StoredReplyFormat
{
    /// <summary>Whether the reply came from the service itself and is small enough to reach the caller.</summary>
    public static bool CanStore(in Reply reply, int maxBytes) => reply.Outcome is null && reply.Payload.Length <= maxBytes;

    public static byte[] Write(in Reply reply) =>
        [(byte)reply.Reason, .. reply.Reason == Reason.None ? reply.Payload.Span : Encoding.UTF8.GetBytes(reply.Detail ?? "")];

    public static Reply Read(byte[] stored) => (Reason)stored[0] switch
    {
        Reason.None => Reply.With(stored.AsMemory(1)),
        Reason.Malformed => Reply.Malformed(Encoding.UTF8.GetString(stored.AsSpan(1))),
        _ => Reply.Unprocessable(Encoding.UTF8.GetString(stored.AsSpan(1))),
    };
}
