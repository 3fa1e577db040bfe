using System.Text;

namespace Mesh.TypedServices;

/// <summary>A reply as bytes: its <see cref="Reason"/>, then the payload or, for a refusal, the text.</summary>
/// <remarks>
/// A stored format: later versions must read it. Replies are kept for five minutes, and read by nodes of both versions during an upgrade.
/// </remarks>
internal static class StoredAnswer
{
    /// <summary>Whether the reply is worth storing: the service has run, and its caller can get the reply.</summary>
    public static bool Fits(in Reply reply, int maxBytes) => reply.Outcome is null && reply.Payload.Length <= maxBytes;

    public static byte[] Write(in Reply reply) =>
        [(byte)reply.Reason, .. reply.Reason == Reason.None ? reply.Payload.Span : Encoding.UTF8.GetBytes(reply.Detail ?? "")];

    public static Reply Read(byte[] stored) => (Reason)stored[0] switch
    {
        Reason.None => Reply.With(stored.AsMemory(1)),
        Reason.Malformed => Reply.Malformed(Encoding.UTF8.GetString(stored.AsSpan(1))),
        _ => Reply.Unprocessable(Encoding.UTF8.GetString(stored.AsSpan(1))),
    };
}
