using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Memory for JSON that each thread keeps, so that a call allocates only the bytes that it sends.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage(
    "Reliability", "CA1001", Justification = "The writer writes into memory alone: it holds nothing to free.")]
internal sealed class JsonScratch
{
    private const int InitialBytes = 1_024;
    private const int MaxKeptBytes = 65_536;

    [ThreadStatic]
    private static JsonScratch? _own;

    private readonly ArrayBufferWriter<byte> _buffer = new(InitialBytes);
    private bool _isRented;

    private JsonScratch() => Writer = new Utf8JsonWriter(_buffer, new() { Encoder = ContractJson.Options.Encoder, SkipValidation = true });

    /// <summary>Appends once it is flushed.</summary>
    public Utf8JsonWriter Writer { get; }

    public ReadOnlySpan<byte> Written => _buffer.WrittenSpan;

    /// <summary>Whether a <see cref="JsonCodec"/> has met a value that it can't write.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>
    /// Returns an empty one. That of the thread may be in use, since a converter can make calls of its own, or was left after an exception.
    /// </summary>
    public static JsonScratch Rent()
    {
        var scratch = _own is { _isRented: false } free ? free : _own = new();
        scratch._isRented = true;
        return scratch;
    }

    public Span<byte> Reserve(int bytes) => _buffer.GetSpan(bytes);

    public void Advance(int bytes) => _buffer.Advance(bytes);

    public void Append(char ascii)
    {
        Reserve(1)[0] = (byte)ascii;
        Advance(1);
    }

    public void Append(byte[] json) => Append(json.AsSpan());

    [MethodImpl(MethodImplOptions.AggressiveInlining)] // constants are copied without a call
    public void Append(ReadOnlySpan<byte> json)
    {
        json.CopyTo(Reserve(json.Length));
        Advance(json.Length);
    }

    public void AppendNull() => Append("null"u8);

    public void Append<T>(T value, JsonConverter<T> converter, JsonSerializerOptions options)
    {
        converter.Write(Writer, value, options);
        Flush();
    }

    public void Serialize<T>(T value, JsonTypeInfo<T> json)
    {
        JsonSerializer.Serialize(Writer, value, json);
        Flush();
    }

    /// <summary>Appends what <see cref="Writer"/> has, and lets it begin with another value.</summary>
    public void Flush()
    {
        Writer.Flush();
        Writer.Reset();
    }

    public void Fail() => HasFailed = true;

    public void Clear()
    {
        Writer.Reset();
        _buffer.ResetWrittenCount();
        HasFailed = false;
    }

    /// <summary>Returns what was written, and releases it.</summary>
    public byte[] Return()
    {
        var written = Written.ToArray();
        Release();
        return written;
    }

    public void Release()
    {
        _buffer.ResetWrittenCount();
        _isRented = false;
        if (_buffer.Capacity > MaxKeptBytes)
        {
            _own = null;
        }
    }
}
