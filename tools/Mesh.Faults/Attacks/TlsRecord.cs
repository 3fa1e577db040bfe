using System.Buffers.Binary;

namespace Mesh.Faults.Attacks;

/// <summary>A TLS record: a type, a version, a 2-byte length and the content.</summary>
internal static class TlsRecord
{
    private const int HeaderBytes = 5;

    private const int LengthAt = 3;

    /// <summary>The length of the first record with its header, or of all bytes if the record is cut short.</summary>
    internal static int LengthOf(ReadOnlySpan<byte> bytes) => bytes.Length < HeaderBytes
        ? bytes.Length
        : Math.Min(bytes.Length, HeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[LengthAt..]));

    /// <summary>A handshake record whose header declares this length, whatever follows.</summary>
    internal static byte[] Of(ushort length, params ReadOnlySpan<byte> body)
    {
        byte[] record = [0x16, 0x03, 0x01, 0, 0, .. body];
        BinaryPrimitives.WriteUInt16BigEndian(record.AsSpan(LengthAt), length);
        return record;
    }
}
