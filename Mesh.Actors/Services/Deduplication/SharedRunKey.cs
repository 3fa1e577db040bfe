using System.IO.Hashing;

namespace Mesh.Services;

/// <summary>Identifies a run: a caller's request id is valid for one service and key.</summary>
internal readonly record struct SharedRunKey(string Service, string? Key, string RequestId)
{
    /// <summary>Bytes that an entry uses besides its strings and its payload: measured, and rounded up.</summary>
    public const int Overhead = 512;

    public int Bytes => sizeof(char) * (Service.Length + (Key?.Length ?? 0) + RequestId.Length);
}

/// <summary>Identifies a payload without keeping it.</summary>
internal readonly record struct PayloadDigest(int Length, ulong Hash)
{
    /// <summary>The identity in the request's context. One caller must never get the reply to another caller's request.</summary>
    public Guid Caller { get; init; }

    public static PayloadDigest Of(ReadOnlySpan<byte> payload) => new(payload.Length, XxHash3.HashToUInt64(payload));
}
