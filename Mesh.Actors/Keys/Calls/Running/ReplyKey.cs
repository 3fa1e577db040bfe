using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Identifies the stored reply of a request, so that any node recognizes a repeated request.</summary>
/// <param name="Id">A hash of the service, the key and the request id. It is cryptographic, because callers choose these texts.</param>
/// <param name="PayloadDigest">A hash of the payload, which detects a request id that was reused for another request.</param>
internal readonly record struct ReplyKey(Guid Id, long PayloadDigest)
{
    /// <summary>Computes the reply key of a request.</summary>
    /// <param name="key">The key that receives the request.</param>
    /// <param name="requestId">The request's id.</param>
    /// <param name="payload">The request's payload.</param>
    /// <param name="isChange">
    /// Whether the request changed something. This matters only for a nested call. The reply to a change is valid for every run of the
    /// calling service. Any other reply is valid for one run only, because the call may succeed in the next run.
    /// </param>
    /// <param name="caller">
    /// The caller's identity; empty for none. The identity is part of the digest, so that another caller is rejected.
    /// </param>
    public static ReplyKey Create(in DurableKey key, in ParsedRequestId requestId, ReadOnlySpan<byte> payload, bool isChange, Guid caller = default)
    {
        var id = isChange ? requestId.CallName : requestId.Text;
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        Span<byte> text = stackalloc byte[512];
        if (Utf8.TryWrite(text, $"{key.Service}\0{id}\0{key.Key}", out var length)) // neither the service nor the id can contain \0
        {
            SHA256.HashData(text[..length], hash);
        }
        else
        {
            SHA256.HashData(Encoding.UTF8.GetBytes($"{key.Service}\0{id}\0{key.Key}"), hash);
        }

        return new(new Guid(hash[..16]), (long)XxHash3.HashToUInt64(DefaultArguments.RemoveFromCall(payload), seed: caller.GetHashCode()));
    }
}
