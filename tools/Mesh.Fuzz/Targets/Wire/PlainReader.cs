using System.Buffers.Binary;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Fuzz.Targets.Wire;

/// <summary>Reads frames and entries from complete bytes in the simplest way, to compare with the real frame reader.</summary>
internal static class PlainReader
{
    /// <summary>Passes on what the bytes contain.</summary>
    /// <exception cref="WireProtocolException">The bytes are no valid frames.</exception>
    public static void Read(ReadOnlySpan<byte> bytes, EntryLog log)
    {
        while (bytes.Length >= Mesh.Transport.Wire.FrameHeader)
        {
            var body = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
            var sentAt = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(uint)..]);
            RefuseUnless(body is > 0 and <= Mesh.Transport.Wire.MaxFrameBody && sentAt is >= 0 and <= EntryReader.MaxMicroseconds);
            log.OnFrame(sentAt);
            bytes = bytes[Mesh.Transport.Wire.FrameHeader..];
            for (var left = (int)body; left > 0;)
            {
                if (bytes.Length < Mesh.Transport.Wire.EntryHeader)
                {
                    return;
                }

                var length = Mesh.Transport.Wire.EntryHeader + BinaryPrimitives.ReadUInt16LittleEndian(bytes);
                RefuseUnless(length > Mesh.Transport.Wire.EntryHeader && length <= left);
                if (length > bytes.Length)
                {
                    return;
                }

                log.OnEntry((EntryKind)bytes[Mesh.Transport.Wire.EntryHeader], new EntryReader(bytes[(Mesh.Transport.Wire.EntryHeader + 1)..length]));
                bytes = bytes[length..];
                left -= length;
            }
        }
    }

    private static void RefuseUnless(bool holds)
    {
        if (!holds)
        {
            throw new WireProtocolException("it can't be");
        }
    }
}
