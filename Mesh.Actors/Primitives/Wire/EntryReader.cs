using System.Buffers.Binary;
using System.Text;

namespace Mesh.Primitives;

/// <summary>Reads the fields of one wire entry. Throws <see cref="WireProtocolException"/> if the entry is too short.</summary>
internal ref struct EntryReader(ReadOnlySpan<byte> rest)
{
    /// <summary>The longest monotonic time that is valid: 18,000 years.</summary>
    public const long MaxMicroseconds = 1L << 59;

    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private ReadOnlySpan<byte> _rest = rest;

    public readonly int Remaining => _rest.Length;

    public byte ReadByte() => Take(1)[0];

    public ushort ReadUInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(2));

    public uint ReadUInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(4));

    public int ReadInt32() => BinaryPrimitives.ReadInt32LittleEndian(Take(4));

    public ulong ReadUInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(8));

    public string ReadString(int bytes)
    {
        try
        {
            return Strict.GetString(Take(bytes));
        }
        catch (DecoderFallbackException)
        {
            throw new WireProtocolException($"a string of {bytes} bytes is not valid UTF-8");
        }
    }

    /// <summary>Reads a text that most often is the same as the last one, which then is returned without a copy.</summary>
    public string ReadString(int bytes, string? last)
    {
        if (last?.Length != bytes || bytes > _rest.Length || !Ascii.Equals(_rest[..bytes], last))
        {
            return ReadString(bytes);
        }

        Take(bytes);
        return last;
    }

    /// <summary>Reads a monotonic time in microseconds.</summary>
    public TimeSpan ReadTimestamp()
    {
        var microseconds = ReadUInt64();
        return microseconds <= MaxMicroseconds
            ? TimeSpan.FromMicroseconds((long)microseconds)
            : throw new WireProtocolException($"the timestamp of {microseconds} microseconds is out of range");
    }

    /// <summary>Reads a text that follows its length in two bytes.</summary>
    public string ReadText() => ReadString(ReadUInt16());

    /// <summary>
    /// Reads a text for people. Rejects one that is too long or has control characters, which could forge log lines.
    /// </summary>
    public string ReadPlainText(int maxBytes)
    {
        var bytes = ReadUInt16();
        var text = bytes <= maxBytes ? ReadString(bytes) : "";
        return bytes <= maxBytes && !HasControl(text)
            ? text
            : throw new WireProtocolException(
                $"a string of {bytes} bytes has control characters, or more than {maxBytes} bytes");
    }

    public ReadOnlySpan<byte> Take(int bytes)
    {
        if ((uint)bytes > (uint)_rest.Length)
        {
            throw new WireProtocolException($"a protocol entry is {(uint)bytes - _rest.Length} bytes too short");
        }

        var taken = _rest[..bytes];
        _rest = _rest[bytes..];
        return taken;
    }

    private static bool HasControl(ReadOnlySpan<char> text) =>
        text.ContainsAnyInRange('\u0000', '\u001F') || text.ContainsAnyInRange('\u007F', '\u009F');
}
