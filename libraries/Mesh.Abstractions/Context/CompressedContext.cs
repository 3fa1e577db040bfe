using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.Json;

namespace Mesh.Contracts;

/// <summary>Packs the JSON of a large <see cref="RequestContext"/> into one value: a Base64 string of its Brotli compression.</summary>
internal static class CompressedContext
{
    /// <summary>The maximum size of the JSON before compression.</summary>
    public const int MaxExpandedBytes = 64 * 1024;

    private const string Name = "mesh-compressed";
    private const int Quality = 5; // higher levels take several times as long, and an endpoint may compress for each request
    private const int WindowBits = 17;

    public static bool IsCompressed(ContextValue value) => value.Name == Name;

    /// <summary>Returns null if the JSON is too large, before or after compression.</summary>
    public static ContextValue? Compress(ReadOnlySpan<byte> json)
    {
        Span<byte> compressed = stackalloc byte[RequestContext.MaxBytes];
        if (json.Length > MaxExpandedBytes || !BrotliEncoder.TryCompress(json, compressed, out var length, Quality, WindowBits))
        {
            return null;
        }

        return new(Name, identifiesCaller: true, Encoding.ASCII.GetBytes($"\"{Convert.ToBase64String(compressed[..length])}\""));
    }

    /// <exception cref="JsonException">The value is damaged, or expands beyond the limit.</exception>
    public static byte[] Decompress(ContextValue value)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(MaxExpandedBytes);
        try
        {
            return JsonElement.Parse(value.Json) is { ValueKind: JsonValueKind.String } text
                && text.TryGetBytesFromBase64(out var compressed)
                && BrotliDecoder.TryDecompress(compressed, buffer.AsSpan(0, MaxExpandedBytes), out var length)
                    ? buffer[..length]
                    : throw new JsonException("The compressed request context is damaged or too large.");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
