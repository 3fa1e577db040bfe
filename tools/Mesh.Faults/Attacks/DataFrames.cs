using System.Buffers.Binary;
using System.Text;
using Mesh.Faults.Records;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Faults.Attacks;

/// <summary>Valid and invalid frames of the data plane.</summary>
internal static class DataFrames
{
    private const uint TimeLeftMicroseconds = 5_000_000;

    /// <summary>A frame with these entries.</summary>
    internal static byte[] Of(params byte[][] entries) => WithLength(
        (uint)entries.Sum(entry => Wire.EntryHeader + entry.Length), [.. entries.SelectMany(entry => Entry((ushort)entry.Length, entry))]);

    /// <summary>A frame whose header declares this body length, whatever its body has.</summary>
    internal static byte[] WithLength(uint length, params byte[] body)
    {
        var frame = new byte[Wire.FrameHeader + body.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(frame, length);
        BinaryPrimitives.WriteInt64LittleEndian(frame.AsSpan(sizeof(uint)), Monotonic.Now / 1_000);
        body.CopyTo(frame, Wire.FrameHeader);
        return frame;
    }

    /// <summary>An entry whose header declares this length, whatever its body has.</summary>
    internal static byte[] Entry(ushort length, params byte[] body) => [(byte)length, (byte)(length >> 8), .. body];

    internal static byte[] Hello(LinkFacts facts, string from, string to)
    {
        var space = new byte[Mesh.Transport.Hello.MaxBytes];
        var hello = new Hello(Wire.MinVersion, Wire.MaxVersion, facts.Cluster, facts.IdentityOf(from), facts.IdentityOf(to), facts.SharedSettings);
        return space[..Mesh.Transport.Hello.Write(hello, space)];
    }

    internal static byte[] Ping()
    {
        var space = new byte[PingEntry.Size];
        return space[..PingEntry.WritePing(1, space)];
    }

    /// <summary>A request entry.</summary>
    /// <param name="service">The service.</param>
    /// <param name="key">The key.</param>
    /// <param name="requestId">The caller's id for the request.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="payloadBytes">The declared length of the payload; null for the real one.</param>
    internal static byte[] Request(string service, string key, string requestId, string payload, int? payloadBytes = null)
    {
        var space = new byte[1_024];
        var writer = new EntryWriter(space);
        writer.WriteByte((byte)EntryKind.Request);
        writer.WriteUInt64(1);
        writer.WriteByte((byte)(EntryFlags.HasKey | EntryFlags.HasRequestId));
        writer.WriteUInt32(TimeLeftMicroseconds);
        writer.WriteByte((byte)service.Length);
        writer.WriteBytes(Encoding.ASCII.GetBytes(service));
        writer.WriteText(key);
        writer.WriteText(requestId);
        writer.WriteInt32(payloadBytes ?? payload.Length);
        writer.WriteBytes(Encoding.ASCII.GetBytes(payload));
        return space[..writer.Written];
    }
}
