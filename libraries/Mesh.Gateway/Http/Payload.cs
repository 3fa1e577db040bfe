using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Http;

/// <summary>Reads a request's body as a payload: all of it, but never more than the limit.</summary>
/// <remarks>
/// The payload gets its own array of exactly its size. A pooled one would save that allocation, but a handler on this node may
/// keep the payload, and may still read it after the caller has got <c>Unknown</c>.
/// </remarks>
internal static class Payload
{
    private const int FirstBufferBytes = 4096;

    /// <summary>Reads the body; stops when the caller disconnects.</summary>
    /// <returns>The payload; null when it is larger than the limit, and the rest is left unread.</returns>
    /// <exception cref="BadHttpRequestException">The body ended early or violates HTTP.</exception>
    internal static ValueTask<ReadOnlyMemory<byte>?> ReadAsync(
        HttpRequest request, int maxBytes)
    {
        RemoveServerLimit(request);
        return request.ContentLength switch
        {
            0 => new(ReadOnlyMemory<byte>.Empty),
            { } length when length > maxBytes => new((ReadOnlyMemory<byte>?)null),
            { } length => ReadKnownAsync(request, (int)length),
            null => ReadUnknownAsync(request, maxBytes),
        };
    }

    /// <summary>Creates the fault of a payload that is larger than the limit.</summary>
    internal static GatewayFault TooLarge(HttpRequest request, int maxBytes)
    {
        var found = request.ContentLength is { } length ? $"has {length} bytes" : $"has more than {maxBytes} bytes";
        return GatewayFault.Rejected(Reason.TooLarge, $"The payload {found}; the maximum is {maxBytes} (mesh.requests.max-payload).");
    }

    /// <summary>
    /// Removes the server's own limit, 30 MB by default: it would reject what a higher limit here allows, and it includes the
    /// framing of chunks.
    /// </summary>
    private static void RemoveServerLimit(HttpRequest request)
    {
        if (request.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } server)
        {
            server.MaxRequestBodySize = null;
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>?> ReadKnownAsync(HttpRequest request, int length)
    {
        var payload = GC.AllocateUninitializedArray<byte>(length);
        var filled = 0;
        while (filled < length)
        {
            var read = await request.BodyReader.ReadAsync();
            var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, length - filled));
            part.CopyTo(payload.AsSpan(filled));
            filled += (int)part.Length;
            request.BodyReader.AdvanceTo(part.End);
            if (read.IsCompleted && filled < length)
            {
                throw new BadHttpRequestException($"The body ended after {filled} of {length} bytes.");
            }
        }

        return payload;
    }

    private static async ValueTask<ReadOnlyMemory<byte>?> ReadUnknownAsync(HttpRequest request, int maxBytes)
    {
        var pool = ArrayPool<byte>.Shared;
        var buffer = pool.Rent(Math.Min(FirstBufferBytes, maxBytes));
        try
        {
            for (var filled = 0; ;)
            {
                var read = await ReadChunksAsync(request);
                if (read.Buffer.Length > maxBytes - filled)
                {
                    request.BodyReader.AdvanceTo(read.Buffer.End);
                    return null;
                }

                buffer = Append(pool, buffer, filled, read.Buffer);
                filled += (int)read.Buffer.Length;
                request.BodyReader.AdvanceTo(read.Buffer.End);
                if (read.IsCompleted)
                {
                    return buffer.AsSpan(0, filled).ToArray();
                }
            }
        }
        finally
        {
            pool.Return(buffer);
        }
    }

    /// <summary>
    /// Reads the next part of a chunked body. For a chunk size that exceeds 32 bits, the server does not throw a
    /// <see cref="BadHttpRequestException"/>; this method does.
    /// </summary>
    private static async ValueTask<ReadResult> ReadChunksAsync(HttpRequest request)
    {
        try
        {
            return await request.BodyReader.ReadAsync();
        }
        catch (IOException broken) when (broken.InnerException is OverflowException)
        {
            throw new BadHttpRequestException("A chunk of the request body is too large.", broken);
        }
    }

    private static byte[] Append(ArrayPool<byte> pool, byte[] buffer, int filled, ReadOnlySequence<byte> part)
    {
        var needed = filled + (int)part.Length;
        if (needed > buffer.Length)
        {
            var larger = pool.Rent(Math.Max(needed, buffer.Length * 2));
            buffer.AsSpan(0, filled).CopyTo(larger);
            pool.Return(buffer);
            buffer = larger;
        }

        part.CopyTo(buffer.AsSpan(filled));
        return buffer;
    }
}
