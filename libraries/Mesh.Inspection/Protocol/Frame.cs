using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;

namespace Mesh.Inspection.Protocol;

/// <summary>
/// Reads and writes frames of the <c>pbm</c> protocol. A frame is an unsigned 32-bit little-endian length, followed by that many bytes of
/// UTF-8 JSON.
/// </summary>
internal static class Frame
{
    /// <summary>The maximum size of a frame's JSON, in bytes (64 KiB).</summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>The maximum nesting depth of a frame's JSON.</summary>
    public const int MaxDepth = 16;

    /// <summary>The error message that indicates that the other side uses TLS.</summary>
    public const string SpeaksTls = "the other side speaks TLS";

    /// <summary>The size of the length prefix, in bytes.</summary>
    public const int HeaderBytes = sizeof(uint);

    // "HTTP" read as a length: the other side is a web server.
    private const uint Http = 0x50545448;

    // The first bytes of a TLS record: an alert or a handshake, of version 3.x (RFC 8446, 5.1).
    private const uint TlsMask = 0xFFFF;
    private const uint TlsAlert = 0x0315;
    private const uint TlsHandshake = 0x0316;

    /// <summary>Writes a message as a frame.</summary>
    /// <returns>The size of the frame's JSON, in bytes.</returns>
    /// <exception cref="ProtocolException">The message is larger than <see cref="MaxBytes"/>.</exception>
    public static int Write(InspectionMessage message, IBufferWriter<byte> output)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(Envelope.Around(message), EnvelopeContext.Default.Envelope);
        if (json.Length > MaxBytes)
        {
            throw new ProtocolException(string.Create(
                CultureInfo.InvariantCulture,
                $"a {message.GetType().Name} message has {json.Length:N0} bytes, and the maximum is {MaxBytes:N0}"));
        }

        BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(HeaderBytes), (uint)json.Length);
        output.Advance(HeaderBytes);
        output.Write(json);
        return json.Length;
    }

    /// <summary>Reads the first frame and removes it from the buffer.</summary>
    /// <returns>The message, or null if the frame is incomplete.</returns>
    /// <exception cref="ProtocolException">The data is not a valid frame.</exception>
    public static InspectionMessage? TryRead(ref ReadOnlySequence<byte> buffer)
    {
        if (buffer.Length < HeaderBytes)
        {
            return null;
        }

        var length = Length(buffer);
        if (buffer.Length < HeaderBytes + length)
        {
            return null;
        }

        var message = Parse(buffer.Slice(HeaderBytes, length));
        buffer = buffer.Slice(HeaderBytes + length);
        return message;
    }

    private static int Length(in ReadOnlySequence<byte> buffer)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        buffer.Slice(0, HeaderBytes).CopyTo(header);
        return BinaryPrimitives.ReadUInt32LittleEndian(header) switch
        {
            Http => throw new ProtocolException("the other side speaks HTTP"),
            0 => throw new ProtocolException("a frame has a length of 0"),
            > MaxBytes and var tls when (tls & TlsMask) is TlsAlert or TlsHandshake => throw new ProtocolException(SpeaksTls),
            > MaxBytes and var length => throw new ProtocolException(string.Create(
                CultureInfo.InvariantCulture, $"a frame declares {length:N0} bytes, and the maximum is {MaxBytes:N0}")),
            var length => (int)length,
        };
    }

    private static InspectionMessage Parse(in ReadOnlySequence<byte> json)
    {
        var messages = Deserialize(json).Messages();
        return messages switch
        {
            [{ HasNullElement: true } it] => throw new ProtocolException($"a {it.GetType().Name} message has a null in a list"),
            [var message] => message,
            _ => throw new ProtocolException($"a frame contains {messages.Count} known messages; it must contain exactly one"),
        };
    }

    private static Envelope Deserialize(in ReadOnlySequence<byte> json)
    {
        try
        {
            var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = MaxDepth });
            var envelope = JsonSerializer.Deserialize(ref reader, EnvelopeContext.Default.Envelope);
            return envelope is null || reader.Read()
                ? throw new ProtocolException("a frame does not contain exactly one JSON object")
                : envelope;
        }
        catch (Exception notJson) when (notJson is JsonException or InvalidOperationException)
        {
            // The parser's message may quote the input, which does not belong in this one.
            throw new ProtocolException("a frame does not contain a valid pbm message", notJson);
        }
    }
}
