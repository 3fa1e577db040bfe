using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>A reply on the wire: the answer to one attempt.</summary>
internal static class ReplyEntry
{
    private const int Fixed = 1 + 8 + 1 + 1 + 1 + 4 + 2 + 4;

    public static int SizeOf(in AttemptReply answer) =>
        Fixed + (HasMethodTime(answer) ? 4 : 0) + (Math.Min(answer.Detail?.Length ?? 0, ThrownText.MaxChars) * 3) + (InParts(answer) ? 0 : answer.Payload.Length);

    public static bool InParts(in AttemptReply answer) => answer.Payload.Length > Wire.MaxInline;

    public static int Write(ulong id, in AttemptReply answer, Span<byte> space)
    {
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Reply);
        writer.WriteUInt64(id);
        writer.WriteByte((byte)answer.Outcome);
        writer.WriteByte((byte)answer.Reason);
        writer.WriteByte((byte)((InParts(answer) ? EntryFlags.InParts : EntryFlags.None) | (HasMethodTime(answer) ? EntryFlags.HasMetadata : EntryFlags.None)));
        writer.WriteUInt32((uint)answer.RetryAfter.TotalMilliseconds);
        if (HasMethodTime(answer))
        {
            writer.WriteUInt32((uint)answer.MethodTime.TotalMilliseconds);
        }

        writer.WriteText(answer.Detail is { } detail ? detail.AsSpan(0, Math.Min(detail.Length, ThrownText.Limit)) : default);
        writer.WriteInt32(answer.Payload.Length);
        if (!InParts(answer))
        {
            writer.WriteBytes(answer.Payload.Span);
        }

        return writer.Written;
    }

    public static ReplyHead Read(ref EntryReader entry)
    {
        var id = entry.ReadUInt64();
        var outcome = (Outcome)entry.ReadByte();
        if (outcome is < Outcome.Replied or > Outcome.Unknown)
        {
            throw new WireProtocolException($"outcome {(byte)outcome} is not defined");
        }

        var reason = (Reason)entry.ReadByte();
        var flags = (EntryFlags)entry.ReadByte();
        var retryAfter = TimeSpan.FromMilliseconds(entry.ReadUInt32());
        var methodTime = TimeSpan.FromMilliseconds(flags.HasFlag(EntryFlags.HasMetadata) ? entry.ReadUInt32() : 0);
        var detail = entry.ReadText();
        return new ReplyHead(
            id,
            new AttemptReply(outcome, reason, default, detail.Length == 0 ? null : detail) { RetryAfter = retryAfter, MethodTime = methodTime },
            flags.HasFlag(EntryFlags.InParts),
            entry.ReadInt32());
    }

    private static bool HasMethodTime(in AttemptReply answer) => answer.MethodTime > TimeSpan.Zero;
}

/// <summary>The part of a reply that precedes its payload.</summary>
internal readonly record struct ReplyHead(ulong Id, AttemptReply Answer, bool InParts, int PayloadBytes);
