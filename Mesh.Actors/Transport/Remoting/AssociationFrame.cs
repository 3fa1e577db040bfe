using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;

namespace Mesh.Transport;

/// <summary>A frame of the control plane: a length in four bytes, little-endian, followed by as many bytes of payload.</summary>
internal static class AssociationFrame
{
    /// <summary>Number of bytes before the payload.</summary>
    public const int HeaderBytes = sizeof(int);

    /// <summary>Takes the first frame from a buffer. Allocates nothing before the frame is complete.</summary>
    /// <param name="bytes">The bytes received; afterwards without the frame.</param>
    /// <param name="maxPayload">Maximum length of the payload.</param>
    /// <param name="payload">The payload of the frame.</param>
    /// <returns>False while the frame is incomplete.</returns>
    /// <exception cref="InvalidDataException">The announced length is zero, or above the maximum.</exception>
    public static bool TryTake(ref ReadOnlySequence<byte> bytes, int maxPayload, out ByteString payload)
    {
        payload = ByteString.Empty;
        if (bytes.Length < HeaderBytes)
        {
            return false;
        }

        Span<byte> header = stackalloc byte[HeaderBytes];
        bytes.Slice(0, HeaderBytes).CopyTo(header);
        var length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length < 1 || length > maxPayload)
        {
            throw new InvalidDataException($"the frame length is {(uint)length} bytes; it must be 1 to {maxPayload}");
        }

        if (bytes.Length < HeaderBytes + length)
        {
            return false;
        }

        payload = UnsafeByteOperations.UnsafeWrap(bytes.Slice(HeaderBytes, length).ToArray());
        bytes = bytes.Slice(HeaderBytes + length);
        return true;
    }
}
