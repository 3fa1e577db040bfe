using System.Buffers.Binary;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Several events that a node without a store sends to a topic's key, or to a page, in one request. Pure.</summary>
/// <remarks>
/// The payload is the method's name, and for each event a big-endian length of 4 bytes and the payload of its own request. The arguments
/// therefore begin with a zero, and are not JSON.
/// </remarks>
internal static class TopicBatch
{
    /// <summary>Limits the memory that one request can add, because each event is copied for each subscriber of a page.</summary>
    public const int MaxBytes = 64 * 1024;

    private static readonly byte[] Method = TypedCall.ToPayload("batch", default);

    /// <summary>Returns how many of the first calls can share a request. They must be events, and a request has only one context.</summary>
    public static int CountShared(ReadOnlySpan<StoredCall> calls)
    {
        var count = 0;
        while (count < calls.Length && calls[count].Method is TopicMessage.Publish or TopicMessage.Forward
            && GetContext(calls[count]).SequenceEqual(GetContext(calls[0])))
        {
            count++;
        }

        return Math.Max(1, count);
    }

    /// <summary>Returns the payload of a batch, or the ordinary payload of a single call.</summary>
    public static byte[] ToPayload(StoredCall[] calls)
    {
        var parts = Array.ConvertAll(calls, call => TypedCall.ToPayload(call.Method, call.Arguments));
        if (parts is [var single])
        {
            return single;
        }

        var payload = new byte[Method.Length + parts.Sum(part => sizeof(int) + part.Length)];
        Method.CopyTo(payload, 0);
        var rest = payload.AsSpan(Method.Length);
        foreach (var part in parts)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, part.Length);
            part.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + part.Length)..];
        }

        return payload;
    }

    /// <summary>Returns the payloads in a batch; null if the payload is not a batch. The results refer to the payload's memory.</summary>
    public static List<ReadOnlyMemory<byte>>? Read(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length > MaxBytes || !payload.Span.StartsWith(Method))
        {
            return null;
        }

        var parts = new List<ReadOnlyMemory<byte>>();
        for (var rest = payload[Method.Length..]; !rest.IsEmpty; rest = rest[(sizeof(int) + parts[^1].Length)..])
        {
            if (!BinaryPrimitives.TryReadInt32BigEndian(rest.Span, out var length) || length < 0 || length > rest.Length - sizeof(int))
            {
                return null;
            }

            parts.Add(rest.Slice(sizeof(int), length));
        }

        return parts;
    }

    private static ReadOnlySpan<byte> GetContext(StoredCall call) => call.Context is null ? default : call.Context.Json;
}
