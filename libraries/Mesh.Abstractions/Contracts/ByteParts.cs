using System.Buffers;
using System.Buffers.Binary;

namespace Mesh.TypedServices;

/// <summary>Length-prefixed parts of a payload; each length is four bytes, little-endian.</summary>
internal static class ByteParts
{
    private const int LengthBytes = sizeof(uint);

    public static void Add(IBufferWriter<byte> output, ReadOnlySpan<byte> part)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(LengthBytes), (uint)part.Length);
        output.Advance(LengthBytes);
        output.Write(part);
    }

    /// <summary>Takes the next part; false if none is left, or its end is missing.</summary>
    public static bool TryTake(ref ReadOnlyMemory<byte> rest, out ReadOnlyMemory<byte> part)
    {
        part = default;
        if (!HasPart(rest.Span))
        {
            return false;
        }

        part = rest.Slice(LengthBytes, (int)BinaryPrimitives.ReadUInt32LittleEndian(rest.Span));
        rest = rest[(LengthBytes + part.Length)..];
        return true;
    }

    /// <inheritdoc cref="TryTake(ref ReadOnlyMemory{byte}, out ReadOnlyMemory{byte})"/>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> rest, out ReadOnlySpan<byte> part)
    {
        part = default;
        if (!HasPart(rest))
        {
            return false;
        }

        part = rest.Slice(LengthBytes, (int)BinaryPrimitives.ReadUInt32LittleEndian(rest));
        rest = rest[(LengthBytes + part.Length)..];
        return true;
    }

    private static bool HasPart(ReadOnlySpan<byte> rest) =>
        rest.Length >= LengthBytes && BinaryPrimitives.ReadUInt32LittleEndian(rest) <= (uint)(rest.Length - LengthBytes);
}
